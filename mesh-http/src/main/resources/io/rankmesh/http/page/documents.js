import {get} from './server.js';
import {scheduleRender} from './view.js';

const MAX_AGE_MS = 3000;

/** Holds only the documents that the latest rendering has asked for. */
const documents = new Map();

/** Returns the path of a resource of a world, which may be finished. */
export function pathOf({name, id}, resource, parameters = {}) {
  const query = new URLSearchParams({...parameters, ...(id && {id})}).toString();
  return `worlds/${name}/${resource}${query && '?' + query}`;
}

/**
 * Returns the cache entry of a document: its latest `value`, and the `error` if the latest request
 * has failed. Loads it if it is missing or old, and then renders the page again.
 */
export function latest(world, resource, parameters) {
  const path = pathOf(world, resource, parameters);
  const entry = documents.get(path) ?? {expiresAt: 0};
  documents.set(path, entry);
  entry.isUsed = true;
  if (entry.expiresAt <= performance.now()) {
    load(path, entry, Boolean(world.id));
  }
  return entry;
}

async function load(path, entry, isFinal) {
  entry.expiresAt = Infinity;
  try {
    entry.value = await get(path);
    entry.error = null;
  } catch (error) {
    entry.error = error.message;
  }
  if (entry.error || !isFinal) {
    entry.expiresAt = performance.now() + MAX_AGE_MS;
  }
  scheduleRender();
}

/** Evicts the documents that have not been used since the last call. */
export function forgetUnused() {
  for (const [path, entry] of documents) {
    if (!entry.isUsed) {
      documents.delete(path);
    }
    entry.isUsed = false;
  }
}
