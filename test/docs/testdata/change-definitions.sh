terminal dev --temporary
task() { echo "<serviceTask id=\"$1\"><extensionElements><zeebe:taskDefinition type=\"check\"/></extensionElements></serviceTask>"; }
key() { payhub flow versions order | awk -v n="$1" '$2 == n { print $NF }'; }
process order "$(task check)"
payhub instance create order
process order "$(task check_twice)"
means 2251799813685249 "$(eventually '^[0-9]{16}' key 1)"
means 2251799813685300 "$(eventually '^[0-9]{16}' key 2)"
eventually ACTIVE payhub instance list
block 'instance migrate'
printed 'this touches 1:'
