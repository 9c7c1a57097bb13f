import { padded } from '../../columns.ts';
import { ok } from '../../command.ts';
import type { FirewallRule } from '../../firewall.ts';
import { addressOf } from '../../host-fleet.ts';
import { type Call, fail, gap, lines, tool } from '../../tool.ts';
import { portText } from './socket-table.ts';

const CHAINS: readonly string[] = ['INPUT', 'FORWARD', 'OUTPUT'];
const PROGRAM = 'iptables v1.8.9 (nf_tables)';

function ruleOf({ args, fleet, onHost }: Call): FirewallRule {
  const [chain] = args.operands;
  const target = args.text('-j');
  if (chain !== 'INPUT' && chain !== 'OUTPUT') return gap(args, `the chain ${chain}`);
  if (target !== 'ACCEPT' && target !== 'DROP') return gap(args, `the target ${target}`);
  if (args.has('--dport') && !args.has('-p')) fail(2, `${PROGRAM}: unknown option "--dport"`);
  const port = args.text('--dport') ?? '';
  if ([...args.all('-p'), ...args.all('-m')].some((word) => word !== 'tcp' || !/^\d+$/.test(port)))
    gap(args, 'a match other than one TCP port');
  const address = (word = ''): string =>
    word && addressOf(fleet.machineOf(word.replace(/\/32$/, ''), onHost) ?? gap(args, `the address ${word}`));
  return { chain, source: address(args.text('-s')), destination: address(args.text('-d')), port: Number(port), target };
}

function ruleText({ chain, source, destination, port, target }: FirewallRule): string {
  const matches = [
    source && `-s ${source}/32`,
    destination && `-d ${destination}/32`,
    port && `-p tcp -m tcp --dport ${port}`,
  ];
  return ['-A', chain, ...matches.filter(Boolean), '-j', target].join(' ');
}

function chainText({ args, fleet, onHost }: Call, chain: string, rules: readonly FirewallRule[]): string {
  const numeric = args.has('-n');
  const row = (number: string | number, cells: readonly string[]): string =>
    (args.has('--line-numbers') ? padded(number, -5) : '') +
    cells.map((cell, at) => padded(cell, [-10, -4, -3, -20, -20][at] ?? 0)).join(' ');
  const host = (address: string): string =>
    numeric ? address || '0.0.0.0/0' : (fleet.machineOf(address, onHost)?.name ?? 'anywhere');
  const [tcp, all] = numeric ? ['6', '0'] : ['tcp', 'all'];
  return lines([
    `Chain ${chain} (policy ACCEPT)`,
    row('num', ['target', 'prot', 'opt', 'source', 'destination']),
    ...rules
      .filter((rule) => rule.chain === chain)
      .map(({ source, destination, port, target }, at) =>
        row(at + 1, [
          target,
          port ? tcp : all,
          '--',
          host(source),
          host(destination),
          ...(port ? [`tcp dpt:${portText(port, numeric)}`] : []),
        ]),
      ),
  ]);
}

/** The rules of a chain after `-A`, `-I`, `-D` or `-C`. */
function changed(call: Call, rules: readonly FirewallRule[]): readonly FirewallRule[] {
  const { args } = call;
  const [, number] = args.operands;
  if (args.has('-A')) return [...rules, ruleOf(call)];
  const index = Number(number ?? 1) - 1;
  if (!(index >= 0)) fail(2, `${PROGRAM}: Invalid rule number \`${number}'`);
  if (args.has('-I'))
    return index > rules.length
      ? fail(1, 'iptables: Index of insertion too big.')
      : rules.toSpliced(index, 0, ruleOf(call));
  if (number !== undefined)
    return index < rules.length ? rules.toSpliced(index, 1) : fail(1, 'iptables: Index of deletion too big.');
  const found = rules.map(ruleText).indexOf(ruleText(ruleOf(call)));
  if (found < 0) fail(1, 'iptables: Bad rule (does a matching rule exist in that chain?).');
  return args.has('-C') ? rules : rules.toSpliced(found, 1);
}

export const iptables = tool(
  {
    name: 'iptables',
    about: 'Rules that accept or drop, by host and TCP port.',
    options: `-L,--list -S,--list-rules -F,--flush -A,--append -I,--insert -D,--delete -C,--check -n,--numeric --line-numbers
      -s,--source= -d,--destination= -p,--protocol= -m,--match= --dport= -j,--jump= -v,--verbose`,
    operands: '[CHAIN] [NUMBER...]',
  },
  (call) => {
    const { args, fleet, machine } = call;
    const firewall = fleet.firewall?.(machine) ?? { rules: [], replace: () => gap(args, 'the firewall of this host') };
    if (args.has('-v')) call.mayDiffer?.('iptables -v, which counts no packets here,');
    if (args.operands.includes('!')) gap(args, 'a negated match');
    const chains = CHAINS.filter((chain) => chain === (args.operands[0] ?? chain));
    if (chains.length === 0) fail(1, 'iptables: No chain/target/match by that name.');
    const own = chains.flatMap((chain) => firewall.rules.filter((rule) => rule.chain === chain));
    if (args.has('-L')) return ok(chains.map((chain) => chainText(call, chain, own)).join('\n'));
    if (args.has('-S')) return ok(lines([...chains.map((chain) => `-P ${chain} ACCEPT`), ...own.map(ruleText)]));
    if (!args.has('-F', '-A', '-I', '-D', '-C')) fail(2, `${PROGRAM}: no command specified`);
    const after = args.has('-F') ? [] : changed(call, own);
    if (after !== own) firewall.replace([...firewall.rules.filter((rule) => !own.includes(rule)), ...after]);
    return ok('');
  },
);
