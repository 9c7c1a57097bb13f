import * as fc from 'fast-check';

/**
 * What runbooks are made of, one alternative on a line: «name» stands for one of that rule, ⏎ for the end of a line and §
 * for a dollar before a brace. Every loop ends, files are those of the working folder, and nothing depends on a race: each
 * filter reads all of its input.
 */
const RULES: Readonly<Record<string, string>> = {
  name: 'a\nb\nused\nhost\nempty\nmissing',
  number: '0\n1\n2\n3\n7\n90',
  pattern: '*.\n.*\n*/\n[0-9]*\n?\n\\%\nnode*\n[!a-m]\n" "\n*-\n[[:digit:]]',
  parameter: `$«name»
    §{«name»:-«number» x}
    §{«name»-none}
    §{«name»:+--flag}
    §{«name»:=«number»}
    §{#«name»}
    §{«name»#«pattern»}
    §{«name»##«pattern»}
    §{«name»%«pattern»}
    §{«name»%%«pattern»}
    §{«name»/«pattern»/_}
    §{«name»//«pattern»}
    §{«name»:«number»:«number»}
    §{«name»: -2}
    §{«name»^^}
    §{list[@]}
    §{list[*]}
    §{list[«number»]}
    §{list[@]:«number»}
    §{list[@]%«pattern»}
    §{#list[@]}
    §{!map[@]}
    §{map[up]}
    $@
    $#
    §{1:-}
    $?
    $((«sum»))`,
  term: '«number»\nn\n$n\n§{used%\\%}\n§{#list[@]}\nn++\n10#08\n$(wc -l < log)',
  sign: '+\n-\n*\n/\n%\n<\n>=\n==\n&&\n||',
  sum: '«term»\n«term» «sign» «term»\n(«term» «sign» «term») «sign» «term»\n«term» ? «term» : -1',
  text: `node«number»
    'two  words'
    ""
    «number»
    "«parameter»"
    "x «parameter»:«parameter»"
    "$(«pipeline»)"`,
  word: '«text»\n«text»\n«parameter»\nn{1..3}\nlo*\n$(«pipeline»)',
  source: `cat log
    head -«number» log
    seq «number»
    printf '%s\\n' "«parameter»" «parameter»
    echo "«parameter»"
    cat out`,
  filter: String.raw`grep -c ERROR
    grep -vi 'warn\|1$'
    grep -oE '[0-9]+(m|ms)?'
    awk '{print $«number»}'
    awk '$3 + 0 > «number» {s += $3} END {printf "%.1f %d\n", s / 3, NR}'
    awk -F'[ .]' 'NR > 1 {print NF, $NF}'
    sed -n '2,$p'
    sed -E 's/([a-z]*)([0-9])/\2-\1/g'
    cut -d' ' -f2-
    sort -k3,3nr
    sort | uniq -c
    tr -s ' a-z' '_A-Z'
    tail -n +«number»
    wc -l
    paste -sd,
    xargs -n2
    while read -r x y; do echo "$y=$x"; done`,
  pipeline: '«source»\n«source» | «filter»\n«source» | «filter» | «filter»',
  condition: `true
    false
    [ -n «parameter» ]
    [ «text» = «text» ]
    [ "«parameter»" -gt «number» ]
    [[ «parameter» == «pattern» ]]
    [[ «parameter» =~ ^([a-z]+)[0-9] && -f log ]]
    [[ -z «text» || $n -lt «number» ]]
    (( «sum» ))
    test -s out
    ! grep -q ERROR <<< «text»
    check «word»`,
  simple: String.raw`echo «word» «word»
    printf '[%s]' «word» «word»
    printf '%-6s|%3d\n' «text» «number»
    «name»=«text»
    «name»+=«text»
    export «name»=«text»
    n=$((«sum»))
    unset «name»
    list+=(«word»)
    map[k«number»]=«text»
    set -- «word» «word»
    shift
    IFS=. read -r a b <<< «text»
    mapfile -t list < <(«pipeline»)
    echo «word» >> out
    «pipeline»
    «condition»`,
  line: `«simple»
    «simple»
    «simple»; echo "code $? §{PIPESTATUS[*]}"
    «condition» && «simple»
    «condition» || «simple»
    «condition» && «simple» || «simple»
    if «condition»; then «simple»; else «simple»; fi`,
  block: `«line»
    «line»⏎«line»
    if «condition»; then⏎«line»⏎elif «condition»; then⏎«line»⏎fi
    for a in «word» «word»; do⏎«condition» && continue⏎«line»⏎done
    for ((i = 0; i < 3; i++)); do «line»; «condition» || break; done
    i=0; until ((++i > 2)); do «line»; done
    while read -r a b; do «line»; done < log
    case «text» in «pattern») «line» ;; «pattern»|"") «line» ;; *) «line» ;; esac
    ( «line»; exit «number» ) || echo "left $?"
    { «line»; } > kept; cat kept
    { «line»; } & wait $!
    b=$( «line»⏎«line» )
    f() { local a=«text» list=("$@"); «line»; «condition» || return «number»; «line»; }⏎f «word»
    g() { for b; do «line»; done; }⏎if g «word» «word»; then echo yes; fi
    cat <<EOF⏎«parameter» '«parameter»'⏎EOF
    «condition» || exit «number»`,
  setting: `:
    :
    set -e
    set -u
    set -o pipefail
    set -euo pipefail
    trap 'echo "exit $?"' EXIT
    trap 'echo "failed $?"' ERR`,
};

const SCRIPT = String.raw`a=/var/log/app.tar.gz b='one  two' used=91% host=node1.eu-west empty= n=5 list=(node1 'b c' 30)
declare -A map=([up]=2 [down]=1); set -- first 'sec ond'; check() { [ $# -eq 1 ]; }
printf '%s\n' 'INFO node1 12ms' 'WARN node2 250ms' 'ERROR node10 3.5' > log
«setting»
«block»
«block»
«block»
echo "$? §{a-} §{b-} $n §{list[*]}"
`;

/** `count` scripts, the same for the same seed. */
export async function drawScripts(seed: number, count: number): Promise<string[]> {
  const rules = new Map<string, fc.Arbitrary<string>>();
  const filled = (template: string): fc.Arbitrary<string> => {
    const parts = template.split(/[«»]/).map((part, at) => (at % 2 === 0 ? fc.constant(part) : rule(part)));
    return fc.tuple(...parts).map((texts) => texts.join(''));
  };
  const rule = (name: string): fc.Arbitrary<string> => {
    const made = rules.get(name) ?? fc.oneof(...(RULES[name] as string).split(/\n */).map(filled));
    rules.set(name, made);
    return made;
  };
  const scripts = await fc.sample(filled(SCRIPT), { seed, numRuns: count, unbiased: true });
  return scripts.map((script) => script.replaceAll('§', '$').replaceAll('⏎', '\n'));
}
