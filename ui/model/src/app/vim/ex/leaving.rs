//! The commands after which vim's next keys are for another file, whether or not apex has them.

use super::line::{Line, is_among};
use crate::app::vim::departure::Destination;

#[rustfmt::skip]
const ALWAYS: &[&str] = &[
    // Files and buffers.
    "fin[d] sf[ind] dr[op] ene[w] new vne[w] diffs[plit] diffp[atch] rec[over] ol[dfiles]",
    "b[uffer] bn[ext] bN[ext] bp[revious] bf[irst] br[ewind] bl[ast] bm[odified] ba[ll]",
    "sb[uffer] sbn[ext] sbN[ext] sbp[revious] sbf[irst] sbr[ewind] sbl[ast] sbm[odified] sba[ll]",
    "bun[load] unh[ide] sun[hide]",
    // Arguments.
    "n[ext] N[ext] prev[ious] fir[st] rew[ind] la[st] argu[ment] arge[dit] al[l] sal[l]",
    "sn[ext] sN[ext] spr[evious] sfir[st] sre[wind] sla[st] sa[rgument]",
    "wn[ext] wN[ext] wp[revious]",
    // Tabs and windows.
    "tab tabe[dit] tabnew tabf[ind] tabn[ext] tabN[ext] tabp[revious] tabfir[st] tabr[ewind]",
    "tabl[ast] tabd[o] winc[md] hid[e]",
    // Tags.
    "ta[g] tj[ump] ts[elect] tn[ext] tN[ext] tp[revious] tf[irst] tr[ewind] tl[ast] po[p] lt[ag]",
    "sta[g] stj[ump] sts[elect] cs[cope] cst[ag] lcs[cope] scs[cope]",
    "dj[ump] dsp[lit] ij[ump] isp[lit]",
    // The quickfix list and the location list.
    "cc cn[ext] cN[ext] cp[revious] cfir[st] cr[ewind] cla[st] cnf[ile] cNf[ile] cpf[ile]",
    "ll lne[xt] lN[ext] lp[revious] lfir[st] lr[ewind] lla[st] lnf[ile] lNf[ile] lpf[ile]",
    "cf[ile] cb[uffer] cex[pr] cope[n] cw[indow] lf[ile] lb[uffer] lex[pr] lop[en] lw[indow]",
    "grepa[dd] vim[grep] vimgrepa[dd] lgrepa[dd] lv[imgrep] lvimgrepa[dd] mak[e] lmak[e]",
    // Other windows.
    "h[elp] helpg[rep] lh[elpgrep] opt[ions] ter[minal] sh[ell] Man",
    "E[xplore] Le[xplore] Se[xplore] Ve[xplore] Te[xplore] He[xplore] Re[xplore]",
    // The next keys are lines of text, and must not become commands either.
    "a[ppend] i[nsert] c[hange]",
];
/// Without an argument, these stay in the file.
const WITH_ARGUMENT: &str = "e[dit] ex vi[sual] vie[w] o[pen] sp[lit] vs[plit] sv[iew] ar[gs] \
    argl[ocal] argg[lobal] exe[cute] bd[elete] bw[ipeout]";
const RENAMING: &str = "f[ile] sav[eas]";
/// The modifiers that apex lacks. Another command follows them.
const MODIFIERS: &str = "abo[veleft] bel[owright] bo[tright] to[pleft] lefta[bove] rightb[elow] \
    hor[izontal] bro[wse] conf[irm] keepa[lt] kee[pmarks] loc[kmarks] nos[wapfile] uns[ilent] \
    verb[ose] san[dbox] leg[acy] vim9[cmd]";

/// Returns where the first command of a line leads, unless it stays in the file.
pub(super) fn destination(text: &str) -> Option<Destination> {
    let mut line = Line::parse(text).ok()?;
    while is_among(line.name, MODIFIERS) {
        line = Line::parse(line.rest).ok()?;
    }
    // An action such as `next-match` is not `next`.
    if line.name.len() > 2 && line.rest.starts_with('-') {
        return None;
    }

    let argument = line.rest.trim_start_matches(['!', ' ']);
    let has_argument = !argument.is_empty() && !argument.starts_with('|');
    if has_argument && is_among(line.name, RENAMING) {
        return Some(Destination::OtherName);
    }
    if is_among(line.name, "gr[ep] lgr[ep]") {
        return Some(Destination::Match);
    }

    let leaves = ALWAYS.iter().any(|names| is_among(line.name, names))
        || has_argument && is_among(line.name, WITH_ARGUMENT);
    leaves.then_some(Destination::OtherText)
}
