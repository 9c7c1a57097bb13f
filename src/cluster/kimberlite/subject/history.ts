import type { History } from '../../../engine/system.ts';
import { HistoryRecorder, type StreamRecord } from '../../vsr/properties/clients/history-recorder.ts';
import { KIMBERLITE_OPERATION } from '../server/machine.ts';

/** What clients appended and read, as a history of the model `log`. */
export function history(): History {
  const recorder = new HistoryRecorder(KIMBERLITE_OPERATION);
  return { model: 'log', observer: recorder, operations: () => recorder.records.map(operationOf) };
}

function operationOf({
  client,
  stream,
  append,
  value,
  callSeq,
  returnSeq,
  length,
  chain0,
  chain1,
}: StreamRecord): object {
  const times = { client, call: callSeq, return: returnSeq };
  const what = append ? { op: 'append', key: String(stream), value } : { op: 'read', key: String(stream) };
  return returnSeq === null
    ? { ...times, ...what }
    : { ...times, ...what, result: { length, chain: [chain0, chain1] } };
}
