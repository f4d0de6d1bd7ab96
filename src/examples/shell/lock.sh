#!/usr/bin/env bash
# Acquires, renews and releases a lock in the format of src/docs/develop/locks.md, with a lease of 20 seconds and a margin of 10.
# Needs curl 7.84, openssl and GNU date. A complete client follows these rules:
#
# - Count the lease from when you first sent the last write that succeeded, on a clock that counts sleep. Stop your work when it ends. A 200
#   without an ETag means that the value has expired already.
# - Wait with a reservation, which is the lock's value with a TTL of 3 seconds, and then confirm it. Do no work before that. If the
#   confirmation gets a 412, reserve again with twice the TTL.
# - Give each write an id, so that a repeat gets the original ETag and timestamp. Only the attempt with first=true waits in the queue.
# - If an acquisition's outcome stays unknown, read the key with r=linearizable. If it has your id, confirm it with that ETag.
# - After a 412 for a renewal, read it likewise. If it has your id and "renewed":true, a renewal was applied without your knowing, so
#   renew with that ETag. Otherwise the lock is lost.
# - After a 412 for a release, read it likewise, and release with that ETag only if it has your id.
# - For atLeast, never write a TTL shorter than what remains of it. To release before then, PUT "released":true with the remainder as the
#   TTL.

URL=localhost:8080/kv/lock:report

send() {
  RESPONSE=$(curl -s -w '\n%{http_code} %header{etag}' "$@")
  read -r STATUS TAG <<<"${RESPONSE##*$'\n'}"
}
write() {  # succeeds at 200, and keeps the ETag only then: that of a 412 is another holder's
  WRITE="$URL?id=$(date +%s%3N)-$ID"
  send -m 5 "$WRITE&first=true" "$@"
  [[ $STATUS == [24]* ]] || send -m 3 --retry 1 --retry-all-errors "$WRITE" "$@"
  [[ $STATUS == 200 ]] && ETAG=$TAG
}
hold() {  # arguments: the condition, the TTL in seconds, "renewed", and further options of curl
  write -X PUT -H "$1" -d '{"ttl":"'"$2"'s","value":{"holder":"'"$HOSTNAME"'","id":"'"$ID"'","renewed":'"$3"'}}' "${@:4}"
}
reserve() {
  until hold 'If-None-Match: *' "$1" false -H 'X-Kvorum-Queue-Ms: 2000' -H "X-Kvorum-Waited-Ms: $(($(date +%s%3N) - SINCE))"; do
    [[ $STATUS == 412 ]] || return 1
    [[ $RESPONSE == *'"queued":true'* ]] || sleep 0.25
  done
}
acquire() {
  ID=$(openssl rand -hex 16)
  SINCE=$(date +%s%3N)
  local seconds=3
  until reserve "$seconds" && [[ $ETAG ]] && hold "If-Match: $ETAG" 30 false; do
    [[ $STATUS == 200 || $STATUS == 412 ]] || { echo "$RESPONSE" >&2; return 1; }
    seconds=$((seconds < 30 ? 2 * seconds : 60))
  done
  [[ $RESPONSE =~ \"timestamp\":\"([0-9]+)\.([0-9]+) ]] && TOKEN=$((BASH_REMATCH[1] * 65536 + 10#${BASH_REMATCH[2]}))
}
renew() { hold "If-Match: ${ETAG:?}" 30 true; }
release() { write -X DELETE -H "If-Match: ${ETAG:?}"; }

acquire && echo "token $TOKEN" && renew && release
