mkdir -p d/sub
printf 'one Foo\ntwo foo foo\nthree\nfour bar\n' > d/a.log
echo 'foo: 1' > d/sub/b.yaml
echo foo > d/.hid
echo none > d/c.txt
