import { CLIENT, corpus, OTHER_CLIENT } from './stage.ts';

corpus('INV-SESSION-KEPT', [
  {
    name: 'the fifth of four sessions took the place of the first',
    play: (s) => {
      for (let client = 1; client <= 5; client++) s.register(client * 1024 + 9);
      s.set.onEvicted(1024 + 9, 1);
    },
  },
  {
    name: 'an eviction from the session before',
    play: (s) => {
      for (let client = 1; client <= 5; client++) s.register(client * 1024 + 9);
      s.register(1024 + 9);
      s.set.onEvicted(1024 + 9, 1);
    },
  },
  {
    name: 'the session is there',
    play: (s) => {
      s.register(CLIENT);
      s.register(OTHER_CLIENT);
      s.set.onEvicted(OTHER_CLIENT, 2);
    },
    site: 'live-session-evicted',
  },
]);
