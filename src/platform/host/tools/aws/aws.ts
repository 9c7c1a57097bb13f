import { MS } from '../../../../sim/time.ts';
import { ascending, padded } from '../../columns.ts';
import { ok } from '../../command.ts';
import { fail, gap, lines, sleep, suite, tool } from '../../tool.ts';
import { plainText } from '../../wall-time.ts';
import { BURST_BALANCE, VOLUMES } from './ebs.ts';
import { INSTANCES } from './instances.ts';
import { cloudOf, SHARED } from './operation.ts';
import { PLACEMENT } from './placement.ts';
import { CHANGE_RECORDS } from './route53.ts';

const NO_BUCKET =
  '\naws: [ERROR]: An error occurred (NoSuchBucket) when calling the ListObjectsV2 operation: The specified bucket does not exist';

const list = tool(
  {
    name: 'aws s3 ls',
    about: 'Lists the objects of a bucket.',
    options: `--recursive ${SHARED}`,
    operands: '[S3-URL]',
  },
  function* (call) {
    const { args } = call;
    const [, bucket = '', prefix = ''] =
      /^(?:s3:\/\/)?([^/]+)\/?(.*)$/.exec(args.operands[0] ?? '') ?? gap(args, 'the list of buckets');
    yield sleep(200 * MS);
    const objects = (cloudOf(call).bucket(bucket) ?? fail(254, NO_BUCKET)).filter(({ name }) =>
      name.startsWith(prefix),
    );
    const [folders, files] = [new Set<string>(), [] as string[]];
    for (const { name, atWallMs, sizeBytes } of objects.sort((left, right) => ascending(left.name, right.name))) {
      const [first, ...below] = args.has('--recursive') ? [name] : name.slice(prefix.lastIndexOf('/') + 1).split('/');
      if (below.length > 0) folders.add(`${padded('PRE', 30)} ${first}/`);
      else files.push(`${plainText(atWallMs)} ${padded(sizeBytes, 10)} ${first}`);
    }
    return { ...ok(lines([...folders, ...files])), code: objects.length === 0 && prefix !== '' ? 1 : 0 };
  },
);

export const aws = suite('aws', SHARED, [
  ['cloudwatch', suite('aws cloudwatch', SHARED, [BURST_BALANCE])],
  ['ec2', suite('aws ec2', SHARED, [...INSTANCES, ...PLACEMENT, ...VOLUMES])],
  ['route53', suite('aws route53', SHARED, [CHANGE_RECORDS])],
  ['s3', suite('aws s3', SHARED, [['ls', list]])],
]);
