// Builds the package. npm runs this when it packs the repository, installs it from a path or a git URL, or installs its
// dependencies. Needs Node 20 and npm, nothing else.
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = realpathSync(fileURLToPath(new URL('..', import.meta.url)));
const { env } = process;

/** Before npm packs a git URL, it runs `npm install` in a temporary clone. It then runs this script once more. */
function isInstallInTemporaryClone() {
  return env._PACOTE_NO_PREPARE_ !== undefined && realpathSync(env.INIT_CWD ?? '.') === ROOT;
}

/**
 * With `npm install -g`, the install in the temporary clone is global, too: it puts a link to the clone where the package
 * belongs. npm would unpack the package through that link, and delete it with the clone.
 */
function undoGlobalLink() {
  const place = join(env.npm_config_global_prefix ?? '', 'lib/node_modules', env.npm_package_name);
  const isLink = lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink();
  if (!isLink || !existsSync(place) || realpathSync(place) !== ROOT) return;
  unlinkSync(place);
  mkdirSync(place);
}

/** Installs into this folder, whatever the options of the npm that runs this script. */
function installDependencies() {
  const here = ['--prefix', ROOT, '--global=false', '--location=project'];
  const really = ['--dry-run=false', '--package-lock-only=false', '--package-lock'];
  const everything = ['--include=dev', '--include=optional'];
  const { status, error } = spawnSync('npm', ['ci', ...here, ...really, ...everything, '--loglevel=error'], {
    cwd: ROOT,
    // npm refuses the option --allow-scripts of a global install in a project.
    env: { ...env, npm_config_allow_scripts: undefined, REHOME_PREPARING: 'yes' },
    // The output of `npm pack` is the name of the tarball, and scripts read it.
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (status === 0) return;
  console.error(`npm ci failed${error ? `: ${error.message}` : ''}`);
  process.exit(1);
}

// The install above runs this script, too.
if (env.REHOME_PREPARING !== undefined) process.exit(0);

if (isInstallInTemporaryClone()) {
  undoGlobalLink();
} else {
  if (!existsSync(join(ROOT, 'node_modules/esbuild'))) installDependencies();
  await import('./build-package.mjs');
}
