/** Programs that describe a host: its disks, cores, clock, kernel parameters and users. */
import { padded, widthOf } from '../../../platform/host/columns.ts';
import { type CommandResult, failed, ok } from '../../../platform/host/command.ts';
import { addressOf, NETWORK_DEVICE } from '../../../platform/host/host-fleet.ts';
import { humanBytes } from '../../../platform/host/sizes.ts';
import { type Call, fail, gap, lines, type Tool, tool } from '../../../platform/host/tool.ts';
import { type FileSystem, fileSystems } from '../../../platform/host/tools/disks/df.ts';
import { trafficOf } from '../../../platform/host/tools/network/ip.ts';
import { coresOf } from '../../../platform/host/tools/processes/cpu-reading.ts';
import { uptimeLine } from '../../../platform/host/tools/processes/top.ts';
import { ctimeText, plainText } from '../../../platform/host/wall-time.ts';
import { MS } from '../../../sim/time.ts';

/** A program that prints less than the real one, and says so. */
function describing(name: string, options: string, operands: string, texts: (call: Call) => string[]): Tool {
  return tool({ name, about: 'Shows the part of its output that the model knows.', options, operands }, (call) => {
    const shown = texts(call);
    call.mayDiffer?.(`${name}, which shows only what is modelled,`);
    return ok(lines(shown));
  });
}

const FIELDS: Readonly<Record<string, (each: FileSystem) => string>> = {
  NAME: ({ source }) => source.replace('/dev/', ''),
  PATH: ({ source }) => source,
  SOURCE: ({ source }) => source,
  MODEL: () => '',
  LABEL: () => '',
  UUID: () => '',
  SIZE: ({ size }) => humanBytes(size),
  TYPE: () => 'disk',
  FSTYPE: () => 'ext4',
  RO: () => '0',
  OPTIONS: () => 'rw,relatime',
  MOUNTPOINT: ({ target }) => target,
  MOUNTPOINTS: ({ target }) => target,
  TARGET: ({ target }) => target,
};

function table({ args }: Call, usual: string, found: readonly FileSystem[]): string[] {
  const titles = (args.text('-o') ?? usual).toUpperCase().split(',');
  const fields = titles.map((title) => FIELDS[title] ?? gap(args, `the column ${title}`));
  const rows = [...(args.has('-n') ? [] : [titles]), ...found.map((each) => fields.map((field) => field(each)))];
  return rows.map((row) =>
    row
      .map((cell, at) => padded(cell, -widthOf(rows, at)))
      .join(' ')
      .trimEnd(),
  );
}

const lsblk = describing(
  'lsblk',
  '-f,--fs -o,--output= -n,--noheadings -a,--all -d,--nodeps -e,--exclude=',
  '',
  (call) =>
    table(call, call.args.has('-f') ? 'NAME,FSTYPE,MOUNTPOINTS' : 'NAME,SIZE,RO,TYPE,MOUNTPOINTS', fileSystems(call)),
);

const findmnt = describing('findmnt', '-T,--target= -o,--output= -n,--noheadings', '[TARGET]', (call) => {
  const { args } = call;
  const [path, [target]] = [args.text('-T'), args.operands];
  const all = fileSystems(call).filter((each) => each.target === (target ?? each.target));
  const found = path === undefined ? all : all.filter((each) => path.startsWith(each.target)).slice(-1);
  return found.length === 0 ? fail(1, '') : table(call, 'TARGET,SOURCE,FSTYPE,OPTIONS', found);
});

const mount = describing('mount', '-l', '[WORD...]', (call) =>
  call.args.operands.length > 0
    ? gap(call.args, 'mounting a file system')
    : fileSystems(call).map(({ source, target }) => `${source} on ${target} type ext4 (rw,relatime)`),
);

/** Hosts have no swap, so there is none to show or to switch. */
const swapping = (name: string): Tool =>
  describing(name, '-a,--all -s,--summary --show=?', '[FILE]', ({ args }) =>
    args.operands.length > 0 ? gap(args, 'swap') : [],
  );

const labelled = (width: number, facts: Readonly<Record<string, string | number>>): string[] =>
  Object.entries(facts).map(([name, value]) => `${padded(`${name}:`, width)} ${value}`);

/** `status` is also what they do without a word. */
const controlling = (name: string, width: number, facts: (call: Call) => Record<string, string>): Tool =>
  describing(name, '--no-pager', '[WORD...]', (call) => {
    const [verb = 'status'] = call.args.operands;
    return verb === 'status' ? labelled(width, facts(call)) : gap(call.args, verb);
  });

const timedatectl = controlling('timedatectl', 26, ({ nowMs, machine }) => {
  const now = `${ctimeText(nowMs()).slice(0, 3)} ${plainText(nowMs())} UTC`;
  const service = machine.clock.ntpState === 'active' ? 'active' : 'inactive';
  return { 'Local time': now, 'Universal time': now, 'Time zone': 'Etc/UTC (UTC, +0000)', 'NTP service': service };
});

const hostnamectl = controlling('hostnamectl', 17, ({ machine }) => ({
  'Static hostname': machine.name,
  'Operating System': 'Debian GNU/Linux 12 (bookworm)',
  Architecture: 'x86-64',
}));

const bootText = ({ nowMs, fleet, machine }: Call): string =>
  ctimeText(nowMs() - (fleet.world.nowUs - machine.boot.atUs) / MS).slice(0, 16);

const ifconfig = describing('ifconfig', '-a', '[DEVICE] [WORD...]', (call) => {
  const [device = NETWORK_DEVICE, more] = call.args.operands;
  if (more !== undefined || device !== NETWORK_DEVICE) gap(call.args, call.args.operands.join(' '));
  return [
    `${device}: flags=4163<UP,BROADCAST,RUNNING,MULTICAST>  mtu 1500`,
    `        inet ${addressOf(call.machine)}  netmask 255.255.255.0  broadcast 10.0.0.255`,
    ...trafficOf(call).flatMap(({ bytes, packets, lost }, at) => [
      `        ${'RT'[at]}X packets ${packets}  bytes ${bytes}`,
      `        ${'RT'[at]}X errors ${lost}  dropped 0  overruns 0`,
    ]),
    '',
  ];
});

function sysctl(call: Call): CommandResult {
  const { args, readFile, writeFile } = call;
  const file = args.has('-p') ? (args.operands[0] ?? '/etc/sysctl.conf') : undefined;
  const words =
    file === undefined ? args.operands : ((readFile(file) ?? '').replace(/ *= */g, '=').match(/^\w.*/gm) ?? []);
  call.mayDiffer?.('sysctl, whose parameters have no effect here,');
  const shown = words.map((word) => {
    const [name = '', value] = word.split(/=(.*)/s);
    const path = `/proc/sys/${name.replaceAll('.', '/')}`;
    const before = readFile(path) ?? gap(args, `the parameter ${name}`);
    if (value !== undefined) writeFile(path, `${value}\n`);
    return `${args.has('-n') ? '' : `${name} = `}${value ?? before.trimEnd()}`;
  });
  return words.length === 0 && file === undefined ? failed(1, 'sysctl: no variables specified\n') : ok(lines(shown));
}

export const HOST_FACTS: Readonly<Record<string, Tool>> = {
  findmnt,
  hostnamectl,
  ifconfig,
  last: describing('last', '-x,--system -n,--limit= -F,--fulltimes', '[NAME...]', (call) =>
    call.args.operands.length === 0 || call.args.operands.includes('reboot')
      ? [`reboot   system boot  6.1.0-18-amd64   ${bootText(call)}   still running`]
      : [],
  ),
  lsb_release: describing('lsb_release', '-a,--all -d,--description', '', () => [
    'Description:\tDebian GNU/Linux 12 (bookworm)',
  ]),
  lsblk,
  lscpu: describing('lscpu', '', '', ({ machine }) =>
    labelled(-32, { Architecture: 'x86_64', 'CPU(s)': coresOf(machine), 'Thread(s) per core': 1 }),
  ),
  mount,
  renice: tool(
    { name: 'renice', about: 'Changes nothing.', options: '-n,--priority= -p,--pid', operands: '[WORD...]' },
    ({ mayDiffer }) => {
      mayDiffer?.('renice, which has no effect on the share of the cores here,');
      return ok('');
    },
  ),
  swapoff: swapping('swapoff'),
  swapon: swapping('swapon'),
  sysctl: tool(
    {
      name: 'sysctl',
      about: 'Keeps common kernel parameters.',
      options: '-w,--write -n,--values -p,--load',
      operands: '[NAME...]',
    },
    sysctl,
  ),
  timedatectl,
  ufw: describing('ufw', '', 'WORD...', ({ args }) =>
    args.operands[0] === 'status' ? ['Status: inactive'] : gap(args, 'a change of rules'),
  ),
  w: describing('w', '', '', (call) => [uptimeLine(call), 'USER     TTY', 'root     pts/0']),
  who: describing('who', '-b,--boot', '', (call) => [
    call.args.has('-b') ? `         system boot  ${bootText(call).slice(4)}` : 'root     pts/0',
  ]),
};
