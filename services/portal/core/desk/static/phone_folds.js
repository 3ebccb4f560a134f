/** On a phone, a desk shows its tasks and notices, and folds the rest. Without this script, nothing is folded. */

if (matchMedia("(max-width: 40rem)").matches) {
  for (const fold of document.querySelectorAll(".phone-fold")) {
    // The reader may have followed a link into the fold, or begun to use it on a slow connection.
    fold.open = fold.querySelector(":target, :focus") !== null;
  }
}
