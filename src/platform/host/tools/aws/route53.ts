import { parseDocument, valueAt } from '../../documents.ts';
import { type Call, fail, gap } from '../../tool.ts';
import { isoText } from '../../wall-time.ts';
import { cloudOf, operation, reject } from './operation.ts';

const UNREADABLE = "\naws: [ERROR]: Error parsing parameter '--change-batch':";

function listAt(call: Call, value: unknown, ...path: readonly string[]): readonly unknown[] {
  const list = valueAt(value, ...path);
  return Array.isArray(list) && list.length > 0 ? list : reject(call, 'InvalidChangeBatch', `no ${path.at(-1)}`);
}

/** Checks one change; answers what carries it out, since a batch is done whole or not at all. */
function prepare(call: Call, change: unknown): () => void {
  const { args, fleet } = call;
  if (valueAt(change, 'Action') !== 'UPSERT') gap(args, 'an action other than UPSERT');
  const name = String(valueAt(change, 'ResourceRecordSet', 'Name')).replace(/\.$/, '');
  const route = cloudOf(call).names.get(name) ?? gap(args, `the name ${name}`);
  const hosts = listAt(call, change, 'ResourceRecordSet', 'ResourceRecords').map((record) => {
    const value = String(valueAt(record, 'Value'));
    if (valueAt(change, 'ResourceRecordSet', 'Type') === 'A' && !/^[\d.]+$/.test(value)) {
      reject(call, 'InvalidChangeBatch', `Value is not a valid IPv4 address: '${value}'`);
    }
    const machine = fleet.machineOf(value.replace(/\.$/, ''), call.onHost);
    return machine !== null && fleet.hasService(machine)
      ? machine.id
      : gap(args, `a record that leads to ${value}, where no server is,`);
  });
  return () => route(hosts);
}

export const CHANGE_RECORDS = operation(
  'route53 change-resource-record-sets',
  'Changes which hosts a name of the service stands for. Clients go on using the answer that they have until it expires.',
  '--hosted-zone-id=! --change-batch=!',
  (call) => {
    const [zone, word = ''] = [call.args.text('--hosted-zone-id'), call.args.text('--change-batch')];
    const text = word.startsWith('file://') ? call.readFile(word.slice('file://'.length)) : word;
    const batch =
      parseDocument(text ?? fail(252, `${UNREADABLE} Unable to load paramfile ${word}`)) ??
      fail(252, `${UNREADABLE} Invalid JSON`);
    if (zone !== cloudOf(call).hostedZone) reject(call, 'NoSuchHostedZone', `No hosted zone found with ID: ${zone}`);
    for (const apply of listAt(call, batch, 'Changes').map((change) => prepare(call, change))) apply();
    return {
      ChangeInfo: { Id: '/change/C1', Status: 'PENDING', SubmittedAt: isoText(call.nowMs()).replace('Z', '000+00:00') },
    };
  },
);
