<?php
// Prints the titles of the pages whose text has a word, as MediaWiki's search finds them.
//   php mediawiki_search.php --conf FILE WORD
require_once getenv('MW_INSTALL_PATH') . '/maintenance/Maintenance.php';

class PrintSearch extends Maintenance {
    public function execute() {
        $found = MediaWiki\MediaWikiServices::getInstance()->newSearchEngine()->searchText($this->getArg(0));
        foreach ($found instanceof Status ? $found->getValue() : $found as $result) {
            echo $result->getTitle()->getText(), "\n";
        }
    }
}

$maintClass = PrintSearch::class;
require_once RUN_MAINTENANCE_IF_MAIN;
