printf '%s\n' '2026-02-06T10:00:01Z INFO node1 started in 12ms' '2026-02-06T10:00:05Z WARN node2 slow fsync 250ms' '2026-02-06T10:01:09Z ERROR node2 checksum mismatch op=41' '2026-02-06T10:02:00Z INFO node3 peer 10.0.1.12:7000 up' '2026-02-06T10:02:30Z ERROR node10 timeout after 3000ms!' > log
printf '%s\n' '# HELP lag x' 'lag{id="0"} 0' 'lag{id="1"} 1.5e3' 'bytes_total 8589934592' 'ratio 0.125' > met
printf '%s\n' '[server]' 'port = 7000' '#debug = true' '' '[disk]' 'path = "/var/lib/x"' > conf
printf '%s\n' name,size,state b,10G,up a,512M,down c,2T,up > csv
echo '{"leader":"n1","term":7,"at":"2026-02-06T10:00:00Z","nodes":[{"id":"n1","lag":0,"ok":true},{"id":"n2","lag":120.5,"ok":false,"tags":{"az":"b"}}]}' > js
mkdir -p d/sub d/empty; echo one > d/a.log; echo two > d/sub/b.log; : > 'd/c d.tmp'
