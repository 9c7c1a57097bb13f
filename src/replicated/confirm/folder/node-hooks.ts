// A real Node loads this before a user's program or adapter, so that it accepts what the simulated one does.
import { readFileSync, statSync } from 'node:fs';
import { registerHooks } from 'node:module';

const LIBRARY = new URL('./library.mjs', import.meta.url).href;

registerHooks({
  resolve(name, context, next) {
    if (/^firedrill\/(node|probes)$/.test(name)) return { url: LIBRARY, shortCircuit: true };
    const isOwn =
      name.startsWith('.') && context.parentURL?.startsWith('file:') && !context.parentURL.includes('/node_modules/');
    // TypeScript files import each other without an extension, or with that of their compiled form.
    const urls = isOwn ? [name, `${name.replace(/\.js$/, '')}.ts`].map((each) => new URL(each, context.parentURL)) : [];
    const url = urls.find((each) => statSync(each, { throwIfNoEntry: false })?.isFile());
    const found = next(url === undefined || url === urls[0] ? name : url.href, context);
    if (!/^file:(?!.*\/node_modules\/).*\.[jt]s$/.test(found.url)) return found;
    // Such a file is a module if it is written as one, whatever package.json says.
    if (!/^(import|export)\s/m.test(readFileSync(new URL(found.url), 'utf8'))) return found;
    return { ...found, format: found.url.endsWith('.ts') ? 'module-typescript' : 'module' };
  },
});
