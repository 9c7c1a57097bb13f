import type { Machine } from '../../../../sim/host/machine.ts';
import { SECOND } from '../../../../sim/time.ts';
import { failed, ok } from '../../command.ts';
import type { Document } from '../../documents.ts';
import { addressOf } from '../../host-fleet.ts';
import { boot, shutDown } from '../../power.ts';
import { type Call, gap, suite, type Tool, tool, until } from '../../tool.ts';
import { cloudOf, operation, passes, reject, SHARED } from './operation.ts';

const CORES: ReadonlyMap<string, number> = new Map([
  ['m6i.large', 2],
  ['m6i.xlarge', 4],
  ['m6i.2xlarge', 8],
  ['m6i.4xlarge', 16],
  ['m6i.8xlarge', 32],
]);
const BYTES_PER_CORE = 4_294_967_296;
const CODES = { pending: 0, running: 16, stopping: 64, stopped: 80 } as const;
/** Our own round figures. An instance is `running` well before its host has booted. */
const STOPPING_US = 20 * SECOND;
const PENDING_US = 10 * SECOND;
/** A waiter asks 40 times, 15 s apart. */
const WAIT_EVERY_US = 15 * SECOND;
const WAIT_US_MAX = 39 * WAIT_EVERY_US;

export const instanceId = (host: number): string => `i-${String(host + 1).padStart(4, '0')}`;

function stateOf(call: Call, machine: Machine): keyof typeof CODES {
  const changing = call.fleet.world.nowUs < (cloudOf(call).changingUntilUs.get(machine.id) ?? 0);
  if (machine.powered) return changing ? 'pending' : 'running';
  return changing ? 'stopping' : 'stopped';
}

const stateDocument = (name: keyof typeof CODES): Document => ({ Code: CODES[name], Name: name });

/** The instances that a call names, all when it names none. */
export function instancesOf(call: Call): Machine[] {
  const { args, fleet } = call;
  const all = fleet.world.machines.filter((machine) => fleet.hasService(machine));
  const named = args
    .all('--instance-id')
    .map(
      (id) =>
        all.find((machine) => instanceId(machine.id) === id) ??
        reject(call, 'InvalidInstanceID.NotFound', `The instance ID '${id}' does not exist`),
    );
  return (named.length === 0 ? all : named).filter((machine) =>
    passes(call, [
      ['tag:Name', machine.name],
      ['instance-id', instanceId(machine.id)],
      ['instance-state-name', stateOf(call, machine)],
    ]),
  );
}

export function stoppedInstance(call: Call): Machine {
  const [machine] = instancesOf(call) as [Machine];
  if (stateOf(call, machine) === 'stopped') return machine;
  return reject(
    call,
    'IncorrectInstanceState',
    `The instance '${instanceId(machine.id)}' is not in the 'stopped' state.`,
  );
}

function described(call: Call, machine: Machine): Document {
  const cores = machine.cpu.model?.threads.cores ?? 0;
  return {
    InstanceId: instanceId(machine.id),
    InstanceType: [...CORES].find(([, count]) => count >= cores)?.[0] ?? 'm6i.metal',
    State: stateDocument(stateOf(call, machine)),
    Placement: { AvailabilityZone: call.fleet.world.topology.siteOf(machine.id).zone },
    PrivateIpAddress: addressOf(machine),
    Tags: [{ Key: 'Name', Value: machine.name }],
  };
}

function switched(call: Call, on: boolean): Document[] {
  const { args, fleet } = call;
  const machines = instancesOf(call);
  const busy = machines.find((machine) => on && stateOf(call, machine) === 'stopping');
  if (busy !== undefined)
    reject(
      call,
      'IncorrectInstanceState',
      `The instance '${instanceId(busy.id)}' is not in a state from which it can be started.`,
    );
  return machines.map((machine) => {
    const before = stateOf(call, machine);
    if (machine.powered !== on) {
      cloudOf(call).changingUntilUs.set(machine.id, fleet.world.nowUs + (on ? PENDING_US : STOPPING_US));
      if (on) boot(machine);
      else shutDown(fleet, machine, args.name);
    }
    return {
      InstanceId: instanceId(machine.id),
      CurrentState: stateDocument(stateOf(call, machine)),
      PreviousState: stateDocument(before),
    };
  });
}

function resize(call: Call): null {
  const { args } = call;
  const type = args.text('--instance-type')?.replace(/^Value=|^\{\s*"Value":\s*"|"\s*\}$/g, '') ?? '';
  const cores = CORES.get(type) ?? gap(args, `the type ${type}`);
  const { threads, memory } =
    stoppedInstance(call).cpu.model ?? gap(args, 'the size of a host that the plan gives no cores');
  threads.settle();
  threads.cores = cores;
  memory.totalBytes = cores * BYTES_PER_CORE;
  return null;
}

/** aws takes the beginning of a name for the name, and runbooks use both. */
export const IDS = '--instance-ids,--instance-id=*';

/** `hopeless`: the state in which the waiter gives up at once. */
function waiter(title: 'Stopped' | 'Running', hopeless: string): readonly [string, Tool] {
  const state = title.toLowerCase();
  const spec = {
    name: `aws ec2 wait instance-${state}`,
    about: `Waits until instances are ${state}.`,
    options: `${IDS} ${SHARED}`,
  };
  const command = tool(spec, function* (call) {
    cloudOf(call);
    const machines = instancesOf(call);
    const done = (): boolean => machines.every((machine) => stateOf(call, machine) === state);
    const came = yield until(
      () => done() || machines.some((machine) => stateOf(call, machine) === hopeless),
      WAIT_US_MAX,
      WAIT_EVERY_US,
    );
    const why = came ? 'Waiter encountered a terminal failure state' : 'Max attempts exceeded';
    return done() ? ok('') : failed(255, `\naws: [ERROR]: Waiter Instance${title} failed: ${why}\n`);
  });
  return [`instance-${state}`, command];
}

export const INSTANCES: readonly (readonly [string, Tool])[] = [
  operation('ec2 describe-instances', 'The hosts that run the system.', `${IDS} --filters=*`, (call) => ({
    Reservations: instancesOf(call).map((machine) => ({ Instances: [described(call, machine)] })),
  })),
  operation('ec2 stop-instances', 'Begins to shut hosts down in order; see `aws ec2 wait`.', `${IDS}!`, (call) => ({
    StoppingInstances: switched(call, false),
  })),
  operation('ec2 start-instances', 'Starts stopped hosts; their services start with them.', `${IDS}!`, (call) => ({
    StartingInstances: switched(call, true),
  })),
  operation(
    'ec2 modify-instance-attribute',
    `Gives a stopped host another type: ${[...CORES.keys()].join(', ')}.`,
    '--instance-id=! --instance-type=!',
    resize,
  ),
  ['wait', suite('aws ec2 wait', SHARED, [waiter('Stopped', 'pending'), waiter('Running', 'stopping')])],
];
