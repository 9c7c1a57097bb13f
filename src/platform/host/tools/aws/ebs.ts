import type { Document } from '../../documents.ts';
import { type Call, gap } from '../../tool.ts';
import { gibibytesOf, type Volume } from '../../volumes.ts';
import { isoText, parseSinceMs } from '../../wall-time.ts';
import { instanceId } from './instances.ts';
import { cloudOf, operation, passes, reject } from './operation.ts';

const iopsOf = (call: Call, volume: Volume): number | null =>
  cloudOf(call).volumes.limitOf(volume)?.iopsAt(call.fleet.world.nowUs) ?? null;
const hostName = ({ fleet }: Call, { host }: Volume): string => fleet.world.machines[host]?.name ?? '';

function volumesOf(call: Call): readonly Volume[] {
  const { volumes } = cloudOf(call);
  const named = call.args
    .all('--volume-id')
    .map((id) => volumes.find(id) ?? reject(call, 'InvalidVolume.NotFound', `The volume '${id}' does not exist.`));
  return (named.length === 0 ? volumes.all : named).filter((volume) =>
    passes(call, [
      ['tag:Name', hostName(call, volume)],
      ['attachment.instance-id', instanceId(volume.host)],
    ]),
  );
}

function described(call: Call, volume: Volume): Document {
  return {
    VolumeId: volume.id,
    Size: gibibytesOf(volume),
    Iops: iopsOf(call, volume),
    State: 'in-use',
    Attachments: [{ InstanceId: instanceId(volume.host), State: 'attached' }],
    Tags: [{ Key: 'Name', Value: hostName(call, volume) }],
  };
}

function modify(call: Call): Document {
  const [volume] = volumesOf(call) as [Volume];
  const [size, iops] = [call.args.number('--size'), call.args.number('--iops')];
  const original = { OriginalSize: gibibytesOf(volume), OriginalIops: iopsOf(call, volume) };
  if (size === undefined && iops === undefined)
    reject(call, 'InvalidParameterValue', 'Must specify at least one of size or iops.');
  if (iops !== undefined && original.OriginalIops === null)
    reject(call, 'InvalidParameterCombination', `The parameter iops is not supported for '${volume.id}'.`);
  const problem = cloudOf(call).volumes.modify(volume, size ?? -1, iops ?? -1, call.fleet.world.nowUs);
  if (problem !== null) reject(call, ...problem);
  const target = { TargetSize: gibibytesOf(volume), TargetIops: iops ?? original.OriginalIops };
  return { VolumeModification: { VolumeId: volume.id, ModificationState: 'modifying', ...target, ...original } };
}

export const VOLUMES = [
  operation(
    'ec2 describe-volumes',
    'The volumes behind the data disks.',
    '--volume-ids,--volume-id=* --filters=*',
    (call) => ({
      Volumes: volumesOf(call).map((volume) => described(call, volume)),
    }),
  ),
  operation(
    'ec2 modify-volume',
    'Enlarges a volume (then: resize2fs), or raises its IOPS once the provider has moved it. The next change is refused for six hours.',
    '--volume-id=! --size= --iops=',
    modify,
  ),
] as const;

export const BURST_BALANCE = operation(
  'cloudwatch get-metric-statistics',
  'BurstBalance of AWS/EBS: the credits that a volume has left, in percent. No past is kept: there is one point, of now.',
  '--namespace=! --metric-name=! --start-time=! --end-time=! --period=! --statistics=* --dimensions=*',
  (call) => {
    const { args, fleet, nowMs } = call;
    const metric = `${args.text('--namespace')} ${args.text('--metric-name')}`;
    if (metric !== 'AWS/EBS BurstBalance') gap(args, `the metric ${metric}`);
    if (!args.has('--statistics'))
      reject(
        call,
        'InvalidParameterCombination',
        'At least one of the parameters Statistics and ExtendedStatistics must be specified.',
      );
    const endMs = parseSinceMs(args.text('--end-time')?.replace(/Z$|\+00:00$/, '') ?? '', nowMs()) ?? 0;
    if (endMs < nowMs() - 60_000) gap(args, 'an --end-time other than now');
    const { volumes } = cloudOf(call);
    const volume = volumes.find(args.text('--dimensions')?.replace(/^Name=VolumeId,Value=/, '') ?? '');
    const percent = volume === null ? undefined : volumes.limitOf(volume)?.balancePercent(fleet.world.nowUs);
    const values = Object.fromEntries(
      args.all('--statistics').map((name) => [name, name === 'SampleCount' ? 1 : percent]),
    );
    const point = { Timestamp: `${isoText(nowMs()).slice(0, 16)}:00+00:00`, ...values, Unit: 'Percent' };
    return { Label: 'BurstBalance', Datapoints: percent === undefined ? [] : [point] };
  },
);
