import { pwd } from '../builtins/folders.ts';
import { BUILTINS } from '../builtins/table.ts';
import { mayDiffer } from '../language/notices.ts';
import type { Command } from '../language/shell.ts';
import { bunzip2, bzcat, bzip2, gunzip, gzip, zcat } from './archives/gzip.ts';
import { tar } from './archives/tar.ts';
import { awk } from './awk/awk.ts';
import { buffering } from './buffering.ts';
import { cksum, expand, od, split } from './bytes.ts';
import { column, cut, fold, paste, tr } from './columns.ts';
import { envsubst, numfmt, strings, unexpand } from './conversions.ts';
import { cp, mv } from './copies.ts';
import { cmp, diff } from './diff.ts';
import { base64, md5sum, sha1sum, sha256sum, sha512sum } from './digests.ts';
import { chgrp, chmod, chown, fallocate, install, mkdir, mkfifo, mktemp, rm, rmdir, touch, truncate } from './files.ts';
import { find } from './find.ts';
import { flock } from './flock.ts';
import { egrep, fgrep, grep, zgrep } from './grep.ts';
import { join } from './join.ts';
import { jq } from './jq/jq.ts';
import { cat, head, nl, pager, rev, tac, tail, wc } from './lines.ts';
import { ln, readlink, realpath } from './links.ts';
import { du, ls, stat } from './listing.ts';
import { file, tree } from './looking.ts';
import { bc, expr, seq } from './numbers.ts';
import { df, pgrep, pkill, ps } from './processes.ts';
import { rg } from './rg/rg.ts';
import { bash, dash, env, ionice, nice, nohup, printenv, setsid, sh, stdbuf, sudo, timeout, watch } from './running.ts';
import { sed } from './sed/sed.ts';
import { comm, shuf, sort, uniq } from './sort.ts';
import {
  arch,
  basename,
  clear,
  date,
  dirname,
  hostname,
  id,
  logger,
  nproc,
  sleep,
  sync,
  tty,
  uname,
  which,
  whoami,
  yes,
} from './system.ts';
import { tee } from './tee.ts';
import { useradd } from './users.ts';
import { xargs } from './xargs.ts';
import { yamllint } from './yamllint.ts';
import { yq } from './yq/yq.ts';

/** Builtins that also stand in /usr/bin, for `env`, `xargs` and `timeout`. */
const ALSO_PROGRAMS = ['[', 'echo', 'false', 'kill', 'printf', 'test', 'true'] as const;

/** Where those of coreutils are not bash's. */
const UNLIKE: Readonly<Record<string, RegExp>> = {
  echo: /\\[1-7uUE]|^--(?:help|version)$/,
  printf: /^-v|%[q(]|\\c/,
  test: /^(?:[<>]|-v)$/,
  '[': /^(?:[<>]|-v)$/,
};

function asProgram(name: string): Command {
  return (shell, args) => {
    const word = args.find((each) => UNLIKE[name]?.test(each));
    if (word !== undefined) mayDiffer(shell, `what /usr/bin/${name} makes of ${word}`);
    return (BUILTINS.get(name) as Command)(shell, args);
  };
}

/**
 * The programs of every simulated host that need nothing but its files, its clock and its processes.
 *
 * To add one: write it in the file of its kin as `tool(spec, body)` (tool.ts). `spec` names the options that it has;
 * the others of the real tool (scripts/compare/record-options.mjs) are told as not modelled, any else as the script's mistake.
 * `body` is a generator that reads with `eachInput` or `readPath`, prints with `shell.print`, and
 * answers the exit code; it throws a `Failure` with the words of the real tool. Then name it here, and record what the real
 * one prints as a case in test/platform/shell/recorded. What needs the simulated system (its service, disks, network) is no program
 * of this table: see src/platform/host/tools/table.ts.
 */
export const PROGRAMS: ReadonlyMap<string, Command> = new Map<string, Command>([
  ...ALSO_PROGRAMS.map((name) => [name, name === 'kill' ? (BUILTINS.get(name) as Command) : asProgram(name)] as const),
  ['arch', arch],
  ['awk', awk],
  ['base64', base64],
  ['basename', basename],
  ['bash', bash],
  ['bc', bc],
  ['bunzip2', bunzip2],
  ['bzcat', bzcat],
  ['bzip2', bzip2],
  ['cat', cat],
  ['chgrp', chgrp],
  ['chmod', chmod],
  ['chown', chown],
  ['cksum', cksum],
  ['clear', clear],
  ['cmp', cmp],
  ['column', column],
  ['comm', comm],
  ['cp', cp],
  ['cut', buffering(cut)],
  ['dash', dash],
  ['date', date],
  ['df', df],
  ['diff', diff],
  ['dirname', dirname],
  ['du', du],
  ['egrep', buffering(egrep, /^--line-b/)],
  ['env', env],
  ['envsubst', envsubst],
  ['expand', buffering(expand)],
  ['expr', expr],
  ['fallocate', fallocate],
  ['fgrep', buffering(fgrep, /^--line-b/)],
  ['file', file],
  ['find', find],
  ['flock', flock],
  ['fold', buffering(fold)],
  ['grep', buffering(grep, /^--line-b/)],
  ['gunzip', gunzip],
  ['gzip', gzip],
  ['head', buffering(head)],
  ['hostname', hostname],
  ['id', id],
  ['install', install],
  ['ionice', ionice],
  ['join', join],
  ['jq', buffering(jq, /^--unbuffered$/)],
  ['less', pager],
  ['ln', ln],
  ['logger', logger],
  ['ls', ls],
  ['mawk', awk],
  ['md5sum', md5sum],
  ['mkdir', mkdir],
  ['mkfifo', mkfifo],
  ['mktemp', mktemp],
  ['more', pager],
  ['mv', mv],
  ['nice', nice],
  ['nl', buffering(nl)],
  ['nohup', nohup],
  ['nproc', nproc],
  ['numfmt', numfmt],
  ['od', od],
  ['paste', buffering(paste)],
  ['pgrep', pgrep],
  ['pkill', pkill],
  ['printenv', printenv],
  ['ps', ps],
  ['readlink', readlink],
  ['realpath', realpath],
  ['pwd', (shell, args) => pwd(shell, args.includes('-L') ? [] : ['-P'])],
  ['rev', buffering(rev)],
  ['rg', buffering(rg, /^--line-b/)],
  ['rm', rm],
  ['rmdir', rmdir],
  ['sed', buffering(sed, /^-[nErsz]*u|^--u/)],
  ['seq', seq],
  ['setsid', setsid],
  ['sh', sh],
  ['sha1sum', sha1sum],
  ['sha256sum', sha256sum],
  ['sha512sum', sha512sum],
  ['shuf', shuf],
  ['sleep', sleep],
  ['sort', sort],
  ['split', split],
  ['stat', stat],
  ['stdbuf', stdbuf],
  ['strings', strings],
  ['sudo', sudo],
  ['sync', sync],
  ['tac', tac],
  ['tail', tail],
  ['tar', tar],
  ['tee', tee],
  ['timeout', timeout],
  ['touch', touch],
  ['tr', buffering(tr)],
  ['tree', tree],
  ['truncate', truncate],
  ['tty', tty],
  ['uname', uname],
  ['unexpand', buffering(unexpand)],
  ['uniq', buffering(uniq)],
  ['useradd', useradd],
  ['watch', watch],
  ['wc', wc],
  ['which', which],
  ['whoami', whoami],
  ['xargs', xargs],
  ['yamllint', yamllint],
  ['yes', yes],
  ['yq', yq],
  ['zcat', zcat],
  ['zgrep', zgrep],
]);
