import { startNeighbours } from './neighbours.ts';
import { loadImages } from './nodes.ts';

/** Loads the archives of the settings into the cluster and starts the neighbours, once for all files of tests. */
export default async function prepareCluster(): Promise<void> {
  await loadImages();
  await startNeighbours();
}
