import { type DiskCounters, NO_REQUESTS } from '../../../../sim/disk/disk.ts';
import { MS, SECOND } from '../../../../sim/time.ts';
import { fixed } from '../../columns.ts';
import { ok } from '../../command.ts';
import { DATA_DEVICE } from '../../host-fleet.ts';
import { type Call, lines, sleep, tool } from '../../tool.ts';
import { type CpuReading, cpuUse, NO_CPU_TIME, readCpu } from '../processes/cpu-reading.ts';
import { banner, schedule, stamp } from '../sysstat.ts';

type Reading = DiskCounters & CpuReading;
type Cell = readonly [title: string, width: number, value: number, decimals?: number];

/** Requests of one kind in an interval. */
interface Requests {
  readonly letter: string;
  readonly word: string;
  readonly count: number;
  readonly bytes: number;
  readonly awaitUs: number;
}

function deviceCells({ args }: Call, before: Reading, now: Reading): Cell[] {
  const grown = (name: keyof DiskCounters | 'diskBusyUs'): number => now[name] - before[name];
  const us = Math.max(1, now.atUs - before.atUs);
  const rate = (count: number): number => (count * SECOND) / us;
  const mean = (sum: number, count: number): number => (count === 0 ? 0 : sum / count);
  const [unit, unitBytes] = args.has('-m') ? ['MB', 1_048_576] : ['kB', 1_024];
  // Linux carries a sync to the device as a write without data, so it counts among the writes as well as the flushes.
  const writingUs = grown('writeAwaitUs') + grown('fsyncAwaitUs');
  const kinds: Requests[] = [
    {
      letter: 'r',
      word: 'read',
      count: grown('reads'),
      bytes: grown('bytesRead'),
      awaitUs: grown('awaitUs') - writingUs,
    },
    {
      letter: 'w',
      word: 'wrtn',
      count: grown('writes') + grown('fsyncs'),
      bytes: grown('bytesWritten'),
      awaitUs: writingUs,
    },
    { letter: 'd', word: 'dscd', count: 0, bytes: 0, awaitUs: 0 },
  ];
  if (!args.has('-x')) {
    return [
      ['tps', 8, rate(kinds.reduce((sum, { count }) => sum + count, 0))],
      ...kinds.map(({ word, bytes }): Cell => [`${unit}_${word}/s`, 12, rate(bytes / unitBytes)]),
      ...kinds.map(({ word, bytes }): Cell => [`${unit}_${word}`, 10, bytes / unitBytes, 0]),
    ];
  }
  return [
    ...kinds.flatMap(({ letter, count, bytes, awaitUs }): Cell[] => [
      [`${letter}/s`, 7, rate(count)],
      [`${letter}${unit}/s`, 9, rate(bytes / unitBytes)],
      [`${letter}rqm/s`, 8, 0],
      [`%${letter}rqm`, 6, 0],
      [`${letter}_await`, 7, mean(awaitUs / MS, count)],
      [`${letter}areq-sz`, 8, mean(bytes / 1_024, count)],
    ]),
    ['f/s', 7, rate(grown('fsyncs'))],
    ['f_await', 7, mean(grown('fsyncAwaitUs') / MS, grown('fsyncs'))],
    // Little's law over the interval: time spent waiting and served, per unit of time.
    ['aqu-sz', 7, grown('awaitUs') / us],
    ['%util', 6, Math.min(100, (grown('diskBusyUs') * 100) / us)],
  ];
}

function report(call: Call, before: Reading, now: Reading): string {
  const { args } = call;
  const texts = args.has('-t') ? [stamp(call.nowMs())] : [];
  if (args.has('-c') || !args.has('-d')) {
    const { user, waiting, idle } = cpuUse(call.machine, before, now).all;
    const cells = [user, 0, 0, waiting, 0, idle].map((value) => fixed(value, 8, 2));
    texts.push('avg-cpu:  %user   %nice %system %iowait  %steal   %idle', `       ${cells.join('')}`, '');
  }
  const named = args.operands.filter((word) => !/^\d/.test(word));
  if (args.has('-d', '-x') || !args.has('-c') || named.length > 0) {
    const cells = deviceCells(call, before, now);
    const device = DATA_DEVICE.replace('/dev/', '');
    const wanted = named.length === 0 || named.some((word) => [device, DATA_DEVICE, 'ALL'].includes(word));
    texts.push(['Device'.padEnd(13), ...cells.map(([title, width]) => title.padStart(width))].join(' '));
    if (wanted && (!args.has('-z') || cells.some(([, , value]) => value > 0))) {
      texts.push(
        [device.padEnd(13), ...cells.map(([, width, value, decimals = 2]) => fixed(value, width, decimals))].join(' '),
      );
    }
  }
  return lines([...texts, '', '']);
}

export const iostat = tool(
  {
    name: 'iostat',
    about: 'Use of the cores and of the data disk: first since the run began, then per interval.',
    options: '-c -d -k -m -t -x -y -z',
    operands: '[DEVICE...] [INTERVAL] [COUNT]',
  },
  function* (call) {
    const { args, fleet, machine } = call;
    const { everyUs, count } = schedule(
      args,
      args.operands.filter((word) => /^\d/.test(word)),
    );
    const read = (): Reading => ({ ...machine.disk.counters, ...readCpu(fleet, machine) });
    call.print(`${banner(call)}\n`);
    const skipsFirst = args.has('-y') && everyUs > 0;
    call.print(skipsFirst ? '\n' : report(call, { ...NO_REQUESTS, ...NO_CPU_TIME }, read()));
    for (let done = skipsFirst ? 0 : 1; done < count; done++) {
      const before = read();
      yield sleep(everyUs);
      call.print(report(call, before, read()));
    }
    return ok('');
  },
);
