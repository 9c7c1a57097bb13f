// A program for `firedrill bench`: two transactions of five statements each, on a row that all tellers want.
import { once } from 'node:events';
import { connect } from 'node:net';
import { message, startupMessage } from '../../../programs/servers/postgres/wire.ts';

const TRANSACTION = [
  'BEGIN',
  'SELECT cents FROM accounts FOR UPDATE',
  'UPDATE accounts SET cents = cents + 1',
  'INSERT INTO ledger VALUES (now())',
  'COMMIT',
];

const socket = connect(5_432, 'db');
const queries = [...TRANSACTION, ...TRANSACTION].map((sql) => message('Q', sql));
for (const request of [startupMessage('postgres', 'postgres'), ...queries]) {
  socket.write(request);
  // An answer ends with ReadyForQuery, which has six bytes.
  while ((await once(socket, 'data'))[0].at(-6) !== 'Z'.charCodeAt(0));
}
socket.end(message('X'));
