# The functions of a guide's script. The test moves the loopback addresses of scripts and pages alike.

hub=http://127.0.0.1:8080
declare -A meanings=()
trap 'echo "failed: $BASH_COMMAND"; tail -n 4 ./*.log' ERR
set -E

# means TEXT CODE replaces a placeholder in the blocks that follow. CODE is evaluated when its line runs.
means() { meanings[$1]=$2; }

# block runs a block of the page in this shell. The test has put the block's number in place of the text that the script gives.
block() {
  local code placeholder
  code=$(<"$SCRATCH/$1.sh")
  for placeholder in "${!meanings[@]}"; do code=${code//"$placeholder"/"${meanings[$placeholder]}"}; done
  if [[ $code == *.example* || $code == *localhost* ]]; then
    echo "this block names a host that is not the test's: $code"
    return 1
  fi
  output=$SCRATCH/$1
  eval "$code" >"$output" 2>&1
}

# printed PATTERN checks the output of the last block.
printed() { grep -E -- "$1" "$output"; }

# eventually PATTERN COMMAND… repeats a command until its output matches, and prints the first match.
eventually() {
  local pattern=$1 end=$((SECONDS + 90)) got
  shift
  until got=$("$@" 2>&1 || true) && [[ $got =~ $pattern ]]; do
    if ((SECONDS > end)); then
      echo "$* does not print $pattern: $got" >&2
      return 1
    fi
    sleep 0.5
  done
  echo "${BASH_REMATCH[-1]}"
}

# terminal dev|sim … starts a server as if in another terminal, and waits until it serves.
terminal() {
  rm -f addresses.json
  command payhub "$@" --addresses-file addresses.json >"$1.log" 2>&1 &
  until [[ -e addresses.json ]]; do kill -0 $! && sleep 0.2 || return 1; done
}

# in_terminals gives a terminal to each server that a block starts in the foreground.
in_terminals() {
  payhub() { if [[ $1 == dev || $1 == sim ]]; then terminal "$@"; else command payhub "$@"; fi; }
}

stop_servers() {
  kill $(jobs -p)
  wait
}

# yaml N prints the page's Nth block of YAML.
yaml() { awk -v n="$1" '/^```/ { on = $0 == "```yaml" && ++seen == n; next } on' "$SCRATCH/page.md"; }

# away_from_midnight waits until the page can run within one day in UTC, and sets today.
away_from_midnight() {
  until [[ $(date -u +%H%M) > 0001 && $(date -u +%H%M) < 2355 ]]; do sleep 5; done
  today=$(date -u +%F)
}

uuid='[0-9a-f]{8}-[0-9a-f-]{27}'
api() { curl -sS --fail-with-body "$hub$1" -H 'Platform-TenantId: greenbank' "${@:2}"; }

# field STEP… prints a value of the JSON on its input.
field() {
  python3 -c 'import functools, json, sys
print(functools.reduce(lambda value, step: value[int(step) if step.isdigit() else step], sys.argv[1:], json.load(sys.stdin)))' "$@"
}

# listed ID waits until the lists have a payment as COMMITTED, and prints its id.
listed() { eventually '"state":"COMMITTED"' api "/api/v1/transfers/$1" >/dev/null && echo "$1"; }

# payout KEY AMOUNT pays from green-1 through simrail, and prints the payment's id.
payout() {
  listed "$(api /v1/payments -H "Idempotency-Key: $1" --json '{"from": {"type": "MSISDN", "id": "27710101999"},
    "to": {"type": "MSISDN", "id": "254708374149", "institution": "simrail"}, "amount": "'"$2"'", "currency": "USD"}' | field id)"
}

# deposit RECEIPT ACCOUNT AMOUNT reports money that has arrived at $RAIL in $CURRENCY, and prints the payment's id.
deposit() {
  listed "$(api "/rails/incoming/greenbank/${RAIL:-simrail}" -H 'Authorization: Bearer dev' --json '{"providerReference": "'"$1"'",
    "account": "'"$2"'", "amount": {"amount": "'"$3"'", "currency": "'"${CURRENCY:-USD}"'"},
    "payer": {"partyIdType": "MSISDN", "partyIdentifier": "254708374149"}}' | field transactionId)"
}

# open_account ID opens an empty account at greenbank.
open_account() { payhub account open "$1" --tenant greenbank --holder Test --currency USD --alias "ACCOUNT_ID:$1" --reason test --watch; }

# has ACCOUNT BALANCE waits until an account of greenbank has that balance.
has() { eventually "$1 [^"$'\n'"]* $2 [A-Z]{3}" payhub account list --tenant greenbank; }

# action prints the id of the last action that the running or the last block has requested.
action() { grep -oE 'action approve [^ ]+' "$output" | tail -n 1 | cut -d ' ' -f 3; }

# approve [ID] has a second user approve an action, and waits until it is done.
approve() {
  local id=${1:-$(action)}
  payhub action approve "$id" --by grace --reason checked
  eventually ': DONE' payhub action show "$id"
}

# act COMMAND… requests an action, and has it approved.
act() {
  output=$SCRATCH/act
  payhub "$@" --reason test | tee "$output"
  approve
}

# process ID TASK deploys a process with one task, which is given as XML.
process() {
  local task
  task=$(eventually 'id="([^"]+)"' echo "$2")
  cat >"$1.bpmn" <<END
<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" id="d" targetNamespace="t">
  <process id="$1" isExecutable="true">
    <extensionElements><zeebe:versionTag value="v1"/></extensionElements>
    <startEvent id="start"/><sequenceFlow id="in" sourceRef="start" targetRef="$task"/>
    $2
    <sequenceFlow id="out" sourceRef="$task" targetRef="end"/><endEvent id="end"/>
  </process>
</definitions>
END
  payhub deploy "$1.bpmn"
}
