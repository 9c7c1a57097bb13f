import { MS, SECOND, type Us } from '../../../../sim/time.ts';
import { padded } from '../../columns.ts';
import { type CommandResult, ok } from '../../command.ts';
import { unknownVerb } from '../../misuse.ts';
import { type Call, gap, lines, sleep, tool } from '../../tool.ts';
import { ctimeText } from '../../wall-time.ts';

const seconds = (us: Us): string => `${(Math.abs(us) / SECOND).toFixed(9)} seconds`;
const sign = (us: Us): string => (us < 0 ? '-' : '+');
const serverName = ({ args }: Call): string => (args.has('-n') ? '10.0.0.1' : 'ntp.internal');

/** The daemon knows its server's time, not true time; it measures no frequency and no delay. */
function tracking(call: Call): CommandResult {
  const { clock } = call.machine;
  const { ntp, ntpErrorUs, ntpPolledUs } = clock;
  // A daemon that has lost its server goes on saying Normal: only the age of Ref time tells.
  const synchronised = ntp.reachable || ntpPolledUs >= 0;
  const leftUs = clock.slewLeftUs();
  return ok(
    lines([
      `Reference ID    : ${synchronised ? `0A000001 (${serverName(call)})` : '00000000 ()'}`,
      `Stratum         : ${synchronised ? 3 : 0}`,
      `Ref time (UTC)  : ${ctimeText(call.fleet.startWallMs + Math.max(0, ntpPolledUs) / MS).replace('  ', ' 0')}`,
      `System time     : ${seconds(leftUs)} ${leftUs > 0 ? 'slow' : 'fast'} of NTP time`,
      `Last offset     : ${sign(-ntpErrorUs)}${seconds(ntpErrorUs)}`,
      `RMS offset      : ${seconds(ntpErrorUs)}`,
      'Frequency       : 0.000 ppm slow',
      'Residual freq   : +0.000 ppm',
      'Skew            : 0.000 ppm',
      `Root delay      : ${seconds(0)}`,
      `Root dispersion : ${seconds(0)}`,
      `Update interval : ${(ntp.pollUs / SECOND).toFixed(1)} seconds`,
      `Leap status     : ${synchronised ? 'Normal' : 'Not synchronised'}`,
    ]),
  );
}

function offsetText(us: Us): string {
  const size = Math.abs(us);
  const text =
    size < 10
      ? `${size * 1_000}ns`
      : size < 10 * MS
        ? `${size}us`
        : size < 10 * SECOND
          ? `${(size / MS).toFixed(0)}ms`
          : `${(size / SECOND).toFixed(1)}s`;
  return padded(sign(us) + text, 7);
}

function sources(call: Call): CommandResult {
  const { ntp, ntpErrorUs, ntpPolledUs } = call.machine.clock;
  const ageS = Math.floor((call.fleet.world.nowUs - Math.max(0, ntpPolledUs)) / SECOND);
  const figures = `2${padded(31 - Math.clz32(ntp.pollUs / SECOND), 4)}${padded(ntp.reachable ? 377 : 0, 6)}${padded(ageS, 6)}`;
  return ok(
    lines([
      'MS Name/IP address         Stratum Poll Reach LastRx Last sample               ',
      '='.repeat(79),
      `^${ntp.reachable ? '*' : '?'} ${padded(serverName(call), -30)}${figures}  ${offsetText(0)}[${offsetText(-ntpErrorUs)}] +/-    0ns`,
    ]),
  );
}

function makestep({ machine }: Call): CommandResult {
  machine.clock.finishSlew();
  return ok('200 OK\n');
}

const VERBS: ReadonlyMap<string, (call: Call) => CommandResult> = new Map([
  ['tracking', tracking],
  ['sources', sources],
  ['makestep', makestep],
]);

export const chronyc = tool(
  {
    name: 'chronyc',
    about: 'What the time daemon of this host knows; makestep does at once what it is slewing.',
    options: '-n -a',
    operands: 'tracking|sources|makestep...',
    stops: true,
  },
  function* (call) {
    const { args, machine } = call;
    const [verb = '', ...rest] = args.operands;
    const run = VERBS.get(verb);
    if (run === undefined) return unknownVerb(args.name, verb);
    if (rest.length > 0) gap(args, args.operands.join(' '));
    yield sleep(10 * MS);
    return machine.clock.ntpState === 'active' ? run(call) : { ...ok('506 Cannot talk to daemon\n'), code: 1 };
  },
);
