import { describe, expect, it } from 'vitest';
import { type ChosenState, countUnsynced, possibleTear } from '../../../src/sim/disk/journal/chosen-state.ts';
import { Host, PAGE } from './host.ts';

type Calls = (host: Host) => unknown;

describe.each(['ext4', 'xfs'] as const)('a chosen state on %s', (fileSystem) => {
  function hostAfter(calls: Calls, seed = 1): Host {
    const host = new Host(fileSystem, seed);
    host.write('/app/f', 0, PAGE, 'o');
    host.disk.syncAll();
    calls(host);
    return host;
  }

  function statesAfter(calls: Calls, state: ChosenState): string[] {
    const states = new Set<string>();
    for (let seed = 1; seed <= 30; seed++) {
      const host = hostAfter(calls, seed);
      host.disk.powerLoss('cut', 'mix', undefined, undefined, state);
      states.add(host.show('/app'));
    }
    return [...states].sort();
  }

  it('loses all changes, or one with those that depend on it', () => {
    const calls: Calls = (host) => {
      host.write('/app/f', 0, 96);
      host.write('/app/n', 0, PAGE, 'a');
      host.write('/app/n', PAGE, 5, 'b');
      host.write('/app/n', PAGE + 5, 5, 'b');
      host.files.rename('/app/n', '/app/r');
    };
    expect(countUnsynced(hostAfter(calls).files.journal)).toBe(5);
    expect(statesAfter(calls, { kind: 'all-lost' })).toEqual(['f=4096o']);
    expect([1, 2, 3, 4, 5, 6].flatMap((nth) => statesAfter(calls, { kind: 'one-lost', nth }))).toEqual([
      'f=96x4000o n=4096a10b',
      'f=96x4000o r=4096a',
      'f=96x4000o r=4096_10b',
      'f=96x4000o',
      'f=4096o r=4096a10b',
      'f=96x4000o r=4096a10b',
    ]);
  });

  it('counts nothing that is synced', () => {
    const host = hostAfter((each) => each.write('/app/n', 0, 3 * PAGE));
    host.sync('/app/n');
    expect(countUnsynced(host.files.journal)).toBe(0);
  });

  const overwrite: Calls = (host) => host.write('/app/f', 0, 1_024);
  const direct: Calls = (host) => [overwrite(host), host.files.journal.noteInDevice('/app/f', {})];
  const halves = ['f=512o512x3072o', 'f=512x3584o'];
  it.each<[string, Calls, string | undefined, string[]]>([
    ['an overwrite', overwrite, 'overwrite', halves],
    ['a direct write', direct, 'overwrite', halves],
    ['a long append', (host) => host.write('/app/f', PAGE, 5_000), 'append', ['f=4096o4096_904x', 'f=4096o4096x']],
    ['no new page', (host) => host.write('/app/f', PAGE, 1_024), undefined, ['f=4096o1024x']],
    ['no single sector', (host) => host.write('/app/f', 0, 512), undefined, ['f=512x3584o']],
    ['no unchanged bytes', (host) => host.write('/app/f', 0, PAGE, 'o'), undefined, ['f=4096o']],
  ])('tears %s', (_, calls, tear, states) => {
    expect(possibleTear(hostAfter(calls).files.journal)).toBe(tear);
    expect(statesAfter(calls, { kind: 'torn' })).toEqual(states);
  });
});
