/** The password with which a project logs in to its own MySQL, as variables and sources write it. */
import { unescape as unescaped } from 'node:querystring';

const IN_URL = /\b(?:mysql2?|mariadb):\/\/[^:/@\s]*:([^\s'"]*)@/g;
/** An option, or the third argument of Sequelize. Either may be the default of a variable. */
const IN_CODE =
  /(?:\bpass(?:word)?['"]?\s*[:=]|\bSequelize\([^,(){]+,[^,(){]+,)\s*(?:[\w.]+\s*(?:\|\||\?\?)\s*)?['"]([^'"\n]+)['"]/gi;

export const passwordsInUrls = (text: string): string[] =>
  [...text.matchAll(IN_URL)].map(([, each]) => unescaped(each!));

export const passwordsInCode = (text: string): string[] => [
  ...passwordsInUrls(text),
  ...[...text.matchAll(IN_CODE)].map(([, each]) => each!),
];
