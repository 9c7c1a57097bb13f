import type { Document } from '../../documents.ts';
import { type Call, gap } from '../../tool.ts';
import { IDS, instanceId, instancesOf, stoppedInstance } from './instances.ts';
import { operation, reject } from './operation.ts';

function create(call: Call): Document {
  const { args, fleet } = call;
  const [name = '', strategy] = [args.text('--group-name'), args.text('--strategy')];
  const { groups } = fleet.world.topology;
  if (strategy === 'partition') gap(args, 'the strategy partition');
  if (strategy !== 'spread' && strategy !== 'cluster')
    return reject(call, 'InvalidParameterValue', `Invalid strategy ${strategy}`);
  if (groups.has(name))
    reject(call, 'InvalidPlacementGroup.Duplicate', `The placement group '${name}' already exists.`);
  groups.set(name, strategy);
  return { PlacementGroup: { GroupName: name, State: 'available', Strategy: strategy } };
}

function join(call: Call): Document {
  const { topology } = call.fleet.world;
  const { id } = stoppedInstance(call);
  const group = call.args.text('--group-name') as string;
  const strategy =
    topology.groups.get(group) ??
    reject(call, 'InvalidPlacementGroup.Unknown', `The placement group '${group}' is unknown.`);
  const { zone } = topology.siteOf(id);
  topology.place(id, { zone, rack: `${zone}-${strategy === 'cluster' ? group : `r${id + 1}`}` });
  topology.moved.add(id);
  return { Return: true };
}

export const PLACEMENT = [
  operation(
    'ec2 create-placement-group',
    'spread gives each host a rack of its own, cluster puts all into one.',
    '--group-name=! --strategy=!',
    create,
  ),
  operation(
    'ec2 modify-instance-placement',
    'Puts a stopped host into a placement group. No instance ever leaves its zone.',
    '--instance-id=! --group-name=!',
    join,
  ),
  operation('ec2 describe-instance-topology', 'Zone and rack of each host.', IDS, (call) => ({
    Instances: instancesOf(call).map(({ id }) => {
      const { zone, rack } = call.fleet.world.topology.siteOf(id);
      return {
        InstanceId: instanceId(id),
        NetworkNodes: [`nn-${zone.slice(0, -1)}`, `nn-${zone}`, `nn-${rack}`],
        AvailabilityZone: zone,
      };
    }),
  })),
] as const;
