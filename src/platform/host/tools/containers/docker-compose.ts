import { SECOND, type Us } from '../../../../sim/time.ts';
import { tabbed } from '../../columns.ts';
import { ok } from '../../command.ts';
import type { Compose } from '../../compose.ts';
import type { Container } from '../../container.ts';
import { documentText } from '../../documents.ts';
import { addressOf, type HostFleet } from '../../host-fleet.ts';
import { type Call, gap, lines, sleep, type Tool, tool } from '../../tool.ts';
import type { Unit } from '../../unit.ts';
import { MIB } from '../processes/process-table.ts';
import { serviceUnit } from '../services/units.ts';
import { containerOf, daemonError, dockerOf, idOf, STOP_TIMEOUT_US, setRestart } from './docker-containers.ts';

/** Our own round figure. */
const DAEMON_US: Us = 20 * SECOND;

export const composeOf = (call: Call): Compose =>
  dockerOf(call).compose ?? gap(call.args, 'a host without a compose project');

const network = tool(
  {
    name: 'docker network',
    about: "The project's bridge: ls, inspect, connect, disconnect.",
    options: '--alias=',
    operands: 'VERB [NETWORK] [CONTAINER]',
  },
  (call) => {
    const { args } = call;
    const compose = composeOf(call);
    const { networkName, aliases } = compose;
    const [verb = '', name, container = ''] = args.operands;
    if (verb === 'ls') {
      return ok(
        tabbed(
          [
            ['NETWORK ID', 'NAME', 'DRIVER', 'SCOPE'],
            [idOf(networkName), networkName, 'bridge', 'local'],
          ],
          10,
        ),
      );
    }
    if (!['inspect', 'connect', 'disconnect'].includes(verb)) gap(args, verb);
    if (name !== networkName) daemonError(`network ${name} not found`);
    if (verb === 'inspect') {
      const attached = [...aliases.keys()].filter(({ isUp }) => isUp);
      const entries = attached.map((each) => [
        idOf(each.name),
        { Name: each.name, IPv4Address: `${addressOf(each)}/24` },
      ]);
      return ok(documentText([{ Name: networkName, Driver: 'bridge', Containers: Object.fromEntries(entries) }]));
    }
    const { machine } = containerOf(call, container);
    if (verb === 'connect') {
      if (aliases.has(machine)) daemonError(`endpoint with name ${machine.name} already exists in network ${name}`);
      compose.connect(machine, args.list('--alias'));
    } else {
      if (!aliases.has(machine)) daemonError(`container ${idOf(machine.name)} is not connected to network ${name}`);
      compose.disconnect(machine);
    }
    return ok('');
  },
);

const update = tool(
  {
    name: 'docker update',
    about: 'Changes the limits or the restart policy of a container while it runs. There is no swap.',
    options: '-m,--memory= --memory-swap= --cpus= --restart=',
    operands: 'CONTAINER',
  },
  (call) => {
    const { args } = call;
    for (const policy of args.all('--restart')) setRestart(call, containerOf(call), policy);
    if (args.has('--restart') && !args.has('-m', '--cpus')) return ok(lines(args.operands));
    const limits = containerOf(call).limits ?? gap(args, 'a limit of this container');
    const [memory, cpus = limits.cpus] = [args.text('-m'), args.number('--cpus')];
    if (cpus === 0) gap(args, 'no limit');
    if (memory !== undefined) {
      const [, count, unit] = /^([1-9]\d*)([mg])b?$/.exec(memory.toLowerCase()) ?? gap(args, `the size ${memory}`);
      limits.memoryBytes = Number(count) * MIB * (unit === 'g' ? 1_024 : 1);
    }
    limits.cpus = cpus;
    return ok(lines(args.operands));
  },
);

export const COMPOSE_VERBS: readonly (readonly [string, Tool])[] = [
  ['network', network],
  ['update', update],
];

/** For `systemctl restart docker`: endpoints are made anew, and the containers come back as their restart policies say. */
export function daemonUnit(fleet: HostFleet, compose: Compose): Unit {
  const unitOf = ({ machine }: Container): Unit => serviceUnit(fleet, machine, STOP_TIMEOUT_US);
  const comesBack = ({ restart, machine, isRemoved }: Container): boolean =>
    restart === 'always' ? isRemoved !== true : machine.enabled && (restart ?? 'unless-stopped') === 'unless-stopped';
  return {
    name: 'docker',
    description: 'Docker Application Container Engine',
    folder: '/lib/systemd/system',
    state: 'active',
    result: 'success',
    enabled: true,
    restart: 'always',
    pid: 0,
    start() {},
    *stop(command) {
      if (!command.endsWith('restart')) gap({ name: 'systemctl' }, 'a stopped Docker daemon');
      const returning = compose.services.filter(comesBack);
      for (const each of compose.services.filter(({ machine }) => machine.enabled)) yield* unitOf(each).stop(command);
      yield sleep(DAEMON_US);
      for (const [machine, aliases] of [...compose.aliases]) {
        compose.disconnect(machine);
        compose.connect(machine, aliases);
      }
      for (const each of returning) unitOf(each).start();
    },
  };
}
