// A program for `firedrill bench`. Its arguments are a number of puts, and the URLs of etcd's nodes.
import { makePuts } from './puts.ts';

await makePuts(process.argv.slice(3), Number(process.argv[2]));
