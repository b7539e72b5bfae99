terminal dev --temporary
deposit mistyped gren-1 50
means suspense:2251799813685312 "$(eventually 'suspense:[0-9]+' payhub work list --tenant greenbank)"
block 'work list'
printed '50.00 USD.*green-1'

process order '<serviceTask id="check"><extensionElements><zeebe:taskDefinition type="check" retries="=missing"/></extensionElements></serviceTask>'
payhub instance create order
incident=$(eventually '[0-9]{16}' payhub incident list --state OPEN)
means 2251799813685270 "$incident"
block 'incident resolve'
eventually "$incident" payhub incident list --state RESOLVED
