# An executor for tests. It appends what it receives to ROBOT.log; $1 chooses how it treats its first step.
end() { echo "{\"type\":\"end\",\"id\":\"$id\",$1}"; }
[ "$1" = ledger ] && echo '{"type":"hello","recover":true}'
while read -r line; do
    [ -e "$LAMMA_ROBOT.log" ] && mode=later || mode=$1
    echo "$line" >> "$LAMMA_ROBOT.log"
    id=${line#*\"id\":\"}
    id=${id%%\"*}
    case $mode in
        crash | ledger) exit 3 ;;
        slow) sleep 4; end '"ok":true' ;;
        fail) end '"ok":false,"reason":"slipped","observations":["(= (tins top) 1)"]' ;;
        noisy)
            printf 'a stray print\n\n\377\n{"type":"song"}\n%0100000d\n' 0
            printf '\357\273\277{"type":"end","id":"%s","ok":true,"more":1}\r\n' "$id" ;;
        *) end '"ok":true' ;;
    esac
done
