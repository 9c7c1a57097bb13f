import type { Arguments } from '../../arguments.ts';
import { padded, widthOf } from '../../columns.ts';
import { failed, ok } from '../../command.ts';
import { gap, lines, rewording, tool } from '../../tool.ts';
import { shortName } from '../processes/process-table.ts';
import { type Endpoint, hostText, isPort, portText, type Socket, socketTable } from './socket-table.ts';

/** By `-a` and `-l`, which ss and netstat read alike. */
const isListed = (args: Arguments, { peer }: Socket): boolean => args.has('-a') || args.has('-l') === (peer === null);
const wantsTcp = (args: Arguments): boolean => args.has('-t') || !args.has('-u');

/** Tests of ports and addresses, joined by `and` and `or`. */
function filterOf(args: Arguments, text: string): (socket: Socket) => boolean {
  if (text === '') return () => true;
  const testOf = (term: string): ((socket: Socket) => boolean) => {
    const [, side, address, port] =
      /^([sd])port (?:==? |eq )?():?([\w-]+)$/.exec(term) ??
      /^(src|dst) ([\d.]*)(?::([\w-]+))?$/.exec(term) ??
      gap(args, `the filter '${text}'`);
    return ({ local, peer }) => {
      const end = side?.startsWith('s') ? local : peer;
      return (
        end !== null && (address === '' || address === hostText(end, true)) && (port === undefined || isPort(end, port))
      );
    };
  };
  const choices = text
    .replace(/^\( ?(.*?) ?\)$/, '$1')
    .split(' or ')
    .map((choice) => choice.split(' and ').map(testOf));
  return (socket) => choices.some((tests) => tests.every((test) => test(socket)));
}

function ssRow(args: Arguments, { local, peer, owner, descriptor }: Socket): string[] {
  return [
    'tcp ',
    ...(peer === null ? ['LISTEN ', '0 ', '128 '] : ['ESTAB ', '0 ', '0 ']),
    `${hostText(local, true)}:`,
    portText(local.port, args.has('-n')),
    ...(peer === null ? [' 0.0.0.0:', '*'] : [` ${hostText(peer, true)}:`, portText(peer.port, args.has('-n'))]),
    args.has('-p') && owner !== null
      ? ` users:(("${shortName(owner.command)}",pid=${owner.pid},fd=${descriptor}))`
      : '',
  ];
}

export const ss = tool(
  {
    name: 'ss',
    about: 'The TCP sockets of this host, listening and established.',
    options:
      '-a,--all -l,--listening -t,--tcp -u,--udp -n,--numeric -p,--processes -4,--ipv4 -H,--no-header -s,--summary',
    operands: '[FILTER...]',
  },
  ({ args, fleet, machine }) => {
    const all = socketTable(fleet, machine);
    const open = all.filter(({ peer }) => peer !== null).length;
    if (args.has('-s'))
      return ok(`Total: ${all.length}\nTCP:   ${all.length} (estab ${open}, closed 0, orphaned 0, timewait 0)\n`);
    const [, state, filter = ''] = /^(?:state (established|listening) ?)?(.*)$/s.exec(args.operands.join(' ')) ?? [];
    const rows = (wantsTcp(args) ? all : [])
      .filter((each) => (state === undefined ? isListed(args, each) : (state === 'listening') === (each.peer === null)))
      .filter(filterOf(args, filter))
      .map((each) => ssRow(args, each));
    // The last two titles do run together in iproute2 6.1.
    if (!args.has('-H'))
      rows.unshift('Netid |State |Recv-Q |Send-Q |Local Address:|Port| Peer Address:|Port|Process'.split('|'));
    // A column that could hold one value only is left out.
    const hidden = [args.has('-t') !== args.has('-u'), state !== undefined];
    const cell = (text: string, at: number): string =>
      hidden[at] ? '' : padded(text, widthOf(rows, at) * (text.endsWith(':') ? 1 : -1));
    return ok(lines(rows.map((row) => row.map(cell).join(''))));
  },
);

export const netstat = tool(
  {
    name: 'netstat',
    about: 'The TCP sockets of this host, listening and established.',
    options: '-a,--all -l,--listening -t,--tcp -u,--udp -n,--numeric -p,--programs -4',
  },
  ({ args, fleet, machine }) => {
    const row = (queues: string, local: string, peer: string, state: string, program: string): string =>
      `${queues} ${padded(local, -23)} ${padded(peer, -23)} ${padded(state, -11)}${args.has('-p') ? ` ${padded(program.slice(0, 19), -20)}` : ''}`;
    const endText = (end: Endpoint | null): string => {
      if (end === null) return '0.0.0.0:*';
      const port = portText(end.port, args.has('-n'));
      return `${hostText(end, args.has('-n')).slice(0, 22 - port.length)}:${port}`;
    };
    const sockets = socketTable(fleet, machine).filter((each) => wantsTcp(args) && isListed(args, each));
    return ok(
      lines([
        `Active Internet connections (${args.has('-a') ? 'servers and established' : args.has('-l') ? 'only servers' : 'w/o servers'})`,
        row('Proto Recv-Q Send-Q', 'Local Address', 'Foreign Address', 'State', 'PID/Program name'),
        ...sockets.map(({ local, peer, owner }) =>
          row(
            'tcp        0      0',
            endText(local),
            endText(peer),
            peer === null ? 'LISTEN' : 'ESTABLISHED',
            owner === null ? '-' : `${owner.pid}/${shortName(owner.command)}`,
          ),
        ),
      ]),
    );
  },
);

function lsofFilter(args: Arguments): (socket: Socket) => boolean {
  const ports = (args.has('-i') ? args.all('-i') : ['']).flatMap((word) =>
    ((/^4?(?:tcp)?(?::((?:\d+,?)+|[a-z-]+))?$/i.exec(word) ?? gap(args, `the address ${word}`))[1] ?? '').split(','),
  );
  const state = args.text('-s')?.toUpperCase();
  if (state !== undefined && !/^TCP:(LISTEN|ESTABLISHED)$/.test(state)) gap(args, `the state ${state}`);
  return ({ local, peer, owner }) =>
    args.operands.length === 0 &&
    (!args.has('-p') || args.list('-p').includes(String(owner?.pid))) &&
    ports.some((port) => port === '' || isPort(local, port) || isPort(peer, port)) &&
    (state === undefined || (state === 'TCP:LISTEN') === (peer === null));
}

export const lsof = rewording(
  // The address behind -i may be left out.
  (argv) =>
    argv.map((word, at) => (/^-[nPt]*i$/.test(word) && (argv[at + 1] ?? '-').startsWith('-') ? `${word}4` : word)),
  tool(
    {
      name: 'lsof',
      about: 'The processes that have TCP sockets.',
      options: '-i= -s= -n -P -t -w -p= -a',
      operands: '[FILE...]',
    },
    ({ args, fleet, machine, mayDiffer }) => {
      if (!args.has('-i')) mayDiffer?.('lsof, which knows sockets and no open files,');
      const endText = (end: Endpoint): string =>
        `${hostText(end, args.has('-n'), '*')}:${portText(end.port, args.has('-P'))}`;
      const rows = socketTable(fleet, machine)
        .filter(lsofFilter(args))
        .flatMap(({ local, peer, owner, descriptor }) => {
          if (owner === null) return [];
          const name = `${endText(local)}${peer === null ? ' (LISTEN)' : `->${endText(peer)} (ESTABLISHED)`}`;
          const process = [shortName(owner.command).slice(0, 9), `${owner.pid}`, owner.user];
          return [[...process, `${descriptor}u `, 'IPv4', `${20_000 + descriptor}`, '0t0', 'TCP', name]];
        })
        .sort((left, right) => Number(left[1]) - Number(right[1]));
      if (rows.length === 0) return failed(1, '');
      if (args.has('-t')) return ok(lines([...new Set(rows.map(([, pid = '']) => pid))]));
      rows.unshift(['COMMAND', 'PID', 'USER', '  FD  ', 'TYPE', 'DEVICE', 'SIZE/OFF', 'NODE', 'NAME']);
      const cell = (text: string, at: number, row: readonly string[]): string =>
        at === row.length - 1 ? text : padded(text, widthOf(rows, at) * (at === 0 ? -1 : 1));
      return ok(lines(rows.map((row) => row.map(cell).join(' '))));
    },
  ),
);
