import { operations } from './oncall/operations.js';
import { orders } from './test/system.js';

export default orders(process.env.BUGS ?? 'stock,charge,jobs', { operations });
