import { isUtf8 } from 'node:buffer';
import type { KubernetesProject } from '../../../containers/kubernetes/project.ts';
import { declareSecret, declareVariable } from '../../../plan/secrets/masking.ts';
import { settingsIn } from '../secrets.ts';

/** Every value of a Secret is one, whatever its key is called. A config map has secrets where a variable or a file of settings would. */
export function declareSecretsIn({ entries }: KubernetesProject): void {
  for (const [title, data] of entries) {
    for (const [key, bytes] of Object.entries(data)) {
      const text = bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
      if (title.startsWith('Secret ')) declareSecret(key, text);
      const settings = settingsIn(key, text);
      for (const variable of settings.length > 0 ? settings : [[key, text] as const]) declareVariable(...variable);
    }
  }
}
