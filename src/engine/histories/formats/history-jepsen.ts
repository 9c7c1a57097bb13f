/** The two notations in which Jepsen and its kin write events: maps of EDN, and lines of a table or a log. */

import { type Edn, EdnReader, ednForms, ednText, type Place } from './edn.ts';
import {
  fault,
  type HistoryFault,
  type HistoryReader,
  integer,
  quote,
  type Reading,
  type Report,
} from './history-record.ts';
import { Calls } from './jepsen-calls.ts';
import { historyOfCalls } from './jepsen-models.ts';

/** Process, type, function and the rest, behind whatever a logger puts before them. */
const EVENT = /(?:^|\s)(\d+|:[\w-]+)\s+(:invoke|:ok|:fail|:info)\s+(:\S+)\s+(\S.*)$/;
/** What was meant for an event. To pass it over like the other lines of a log would change the verdict in silence. */
const BROKEN_EVENT =
  /(?:^|jepsen\.(?:util|print)(?::| -)?)[\s"]*\d[\d.,]*[\s",;]+:|\d[\s",;]+:(?:invoke|ok|fail|info)[\s",;]+:|^\d+\t|\t:(?:invoke|ok|fail|info)\t/i;

/** `history.txt` and `jepsen.log`: `3<TAB>:fail<TAB>:cas<TAB>[1 4]<TAB>an error`. */
export function jepsenLinesReader(reading: Reading, report: Report): HistoryReader {
  const calls = new Calls();
  return {
    line: (text, line) => report(eventOfLine(text, line, calls)),
    end: () => {
      if (calls.events > 0) return historyOfCalls(calls, 'jepsen', reading, report);
      const remedy = `give Jepsen's history.edn, history.txt or log, or begin with {"format":"firedrill-history",...} (docs/reference/histories.md)`;
      report({ ...fault('no history that we know: no line is an event', remedy), line: 1 });
      return undefined;
    },
  };
}

function eventOfLine(text: string, line: number, calls: Calls): HistoryFault | undefined {
  const [, process, type, f, rest] = EVENT.exec(text) ?? [];
  if (process === undefined || type === undefined || f === undefined || rest === undefined) {
    if (!BROKEN_EVENT.test(text)) return undefined;
    return fault(
      'not a line of a Jepsen history',
      'write the process, then :invoke, :ok, :fail or :info, then the operation (:read), then a value, with tabs between',
    );
  }
  const field = rest.split('\t', 1)[0]!;
  const forms = ednForms(field);
  if (forms.length !== 1 && (type === ':invoke' || type === ':ok') && process !== ':nemesis') {
    const column = text.length - rest.length + 1;
    return { ...fault(`${quote(field)} is not one value`, 'write it in EDN, such as 3, nil or [1 4]'), column };
  }
  return calls.add({
    process: integer(process) ?? process,
    type,
    f,
    value: forms[0] ?? null,
    key: undefined,
    line,
    column: 1,
  });
}

/** `history.edn`: `{:process 3, :type :invoke, :f :cas, :value [1 4]}`, one after the other or in one vector. */
export function jepsenEdnReader(reading: Reading, report: Report): HistoryReader {
  const calls = new Calls();
  const edn = new EdnReader((form, place) => {
    const found = eventOfMap(form, place, calls);
    if (found !== undefined) report({ ...found, line: place.line, column: place.column });
  }, true);
  let broken: HistoryFault | undefined;
  return {
    line: (text, line) => {
      broken ??= edn.line(text, line);
      if (broken !== undefined) broken = { line, ...broken };
    },
    end: () => {
      // Behind a mistake of notation nothing can be told apart any more.
      report(broken ?? edn.end());
      return historyOfCalls(calls, 'edn', reading, report);
    },
  };
}

function eventOfMap(form: Edn, { line, column }: Place, calls: Calls): HistoryFault | undefined {
  const remedy = 'write {:process 0, :type :invoke, :f :write, :value 1}';
  if (!(form instanceof Map)) return fault(`${quote(ednText(form))} is not an event`, remedy);
  const [process, type, f] = [form.get(':process'), form.get(':type'), form.get(':f')];
  if (process === undefined || type === undefined || f === undefined)
    return fault('an event needs :process, :type and :f', remedy);
  const value = form.get(':value') ?? null;
  return calls.add({ process, type: ednText(type), f: ednText(f), value, key: form.get(':key'), line, column });
}
