// Three modules exist with a bug and with its fix. BUGS names the ones to take with the bug; all three unless it is set.
const bugs = (process.env.BUGS ?? 'stock,charge,jobs').split(',');

export const load = (name) => import(`./${bugs.includes(name) ? 'buggy' : 'fixed'}/${name}.js`);
