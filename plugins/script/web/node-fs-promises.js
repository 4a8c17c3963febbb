// The module "node:fs/promises".
import { promises } from "./node-fs.js";

export const { access, constants, lstat, readFile, readdir, readlink, realpath, stat } = promises;
export default promises;
