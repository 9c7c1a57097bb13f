import { shopWith } from './shop.ts';

export default shopWith(process.env['BANK'] ?? './bank.ts');
