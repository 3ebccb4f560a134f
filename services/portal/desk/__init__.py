"""The desk (*bàn làm việc*): what each department has to do, its forms, a trial before signing, and the signing itself."""
