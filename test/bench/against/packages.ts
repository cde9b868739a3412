/** The part of a lock file of npm that says which packages are where. The entry '' is the project. */
export interface LockFile {
  packages: Readonly<Record<string, { version?: string; dependencies?: object; devDependencies?: object }>>;
}

/** The direct dependencies of `wanted` that `present` lacks, or has in another version. */
export function differingPackages(wanted: LockFile, present: LockFile): string[] {
  const project = wanted.packages[''];
  const versionOf = ({ packages }: LockFile, name: string): string | undefined =>
    packages[`node_modules/${name}`]?.version;
  return Object.keys({ ...project?.dependencies, ...project?.devDependencies }).filter(
    (name) => versionOf(wanted, name) !== versionOf(present, name),
  );
}
