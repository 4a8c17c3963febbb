import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import typescript from "typescript-eslint";

const markup = ["innerHTML", "outerHTML", "insertAdjacentHTML", "setHTMLUnsafe"];

export default defineConfig(js.configs.recommended, {
  files: ["**/*.ts"],
  extends: [typescript.configs.recommendedTypeChecked],
  languageOptions: { parserOptions: { projectService: true } },
  rules: {
    "max-len": ["error", { code: 100 }],
    "max-lines-per-function": ["error", 70],
    "no-restricted-properties": [
      "error",
      ...markup.map((property) => ({ property, message: "Set text only as text." })),
    ],
  },
});
