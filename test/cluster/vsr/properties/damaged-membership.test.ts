import { OPERATION } from '../../../../src/cluster/storage/prepare.ts';
import { corpus, type Stage } from './stage.ts';

/** Commits an entry of these words: phase, the numbers of voters, next voters and standbys, then hosts. */
const change = (words: readonly number[]) => (stage: Stage) => {
  const body = Uint8Array.from(words.flatMap((word) => [word, 0, 0, 0]));
  stage.commit({ operation: OPERATION.reconfigure, body });
};

// A planted bug applies entries without their checksums; whatever they say, the judge must live to tell.
corpus('INV-MEMBERSHIP', [
  { name: 'more voters than the entry has room for', play: change([0, 131, 0, 0, 0, 1, 2]) },
  { name: 'voters that do not exist hold no copy', play: change([2, 3, 1, 0, 0, 1, 2, 130]), site: 'without-quorum' },
]);
