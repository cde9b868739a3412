export { ladderDocument } from './page/ladder-document.ts';
