// Programs of one host take turns; the holder writes its pid into the locked file.
const { lock } = require('proper-lockfile');
const { always } = require('firedrill/node');
const fs = require('node:fs');
const sleep = require('node:timers/promises').setTimeout;
const lives = (pid) => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};
(async () => {
  for (;;) {
    const release = await lock('data', { stale: 5000 }).catch(() => null);
    if (release) {
      const other = Number(fs.readFileSync('data', 'utf8'));
      always('one holder', !other || !lives(other), { me: process.pid, other });
      fs.writeFileSync('data', `${process.pid}`);
      await sleep(300);
      fs.writeFileSync('data', '');
      await release();
    }
    await sleep(500 - (Date.now() % 500));
  }
})();
