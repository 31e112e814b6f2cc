// The build makes ja.js, which sets `perchJapanese`.
export {};
